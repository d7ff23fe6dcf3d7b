// Tests the ACME client of the built swarmd with the environment of a managed host: a private root and a proxy.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { gatewayLabels, gatewayName } from "../../packages/spec/src/gateway/index.ts";
import {
  aProblem,
  authority,
  host,
  json,
  startAuthority,
} from "../../packages/swarmd/src/shell/manager/gateway/testing/mock-authority.ts";
import { startProxy } from "../../packages/swarmd/src/shell/manager/gateway/testing/mock-proxy.ts";
import { issueLocalhost } from "../../packages/swarmd/src/shell/manager/registry/testing/mock-registry.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const link = `https://ca.test/unpause?jwt=${"token.".repeat(400)}end`;
const explanationURL = "https://ca.test/incident";

/** Orders wait for a gateway task. The fake executor runs one only if its container is not marked as the proxy. */
async function createStandIn(swarm: LocalSwarm): Promise<void> {
  const annotations = { name: gatewayName, labels: gatewayLabels };
  const spec = { annotations, task: { container: { image: "proxy" } }, global: {} };
  await swarm.mustCtl("network", "create", "--driver", "overlay", gatewayName);
  await swarm.api.use((client) => client.call("CreateService", { spec }));
}

test("the leader trusts the system's root CAs, uses the proxy, and shows CA errors", async () => {
  let isPaused = true;
  const [start, end] = [2, 3].map((days) => new Date(Date.now() + days * 86_400_000));
  const ca = await startAuthority((path) => {
    if (path.startsWith("/renewal-info/"))
      return json({ suggestedWindow: { start, end }, explanationURL });
    const paused = json(aProblem("rateLimited", `Please visit: ${link}`), 429);
    return isPaused && path === "/new-order" ? paused : undefined;
  }, true);
  const proxy = await startProxy({ tls: issueLocalhost(authority) });
  const dir = makeTestDir();
  const roots = join(dir.path, "roots.pem");
  writeFileSync(roots, authority.certificatePem);
  const proxyUrl = `https://user:p4ssword@${proxy.host.replace("127.0.0.1", "localhost")}`;
  const launcher = [
    "env",
    `SSL_CERT_FILE=${roots}`,
    `HTTPS_PROXY=${proxyUrl}`,
    "no_proxy=none.test",
  ];
  const swarm = new LocalSwarm({
    directory: dir.path,
    flags: ["--executor", "fake"],
    place: () => ({ address: "127.0.0.1:0", launcher }),
  });
  onTestFinished(async () => {
    await swarm.stopAll();
    for (const server of [ca, proxy]) server.close();
    dir.remove();
  });
  const manager = await swarm.startManager();
  await createStandIn(swarm);
  const quick = ["--detach", "--no-resolve-image"];
  const acme = ["--email", "ops@example.com", "--acme-directory", ca.directoryUrl];
  await swarm.mustCtl("gateway", "enable", ...quick, ...acme);
  await swarm.mustCtl(
    "service",
    "create",
    ...quick,
    "--name",
    "shop",
    "--route",
    `${host}:80`,
    "app",
  );
  const readStatus = () => swarm.mustCtl("gateway", "status");
  const readReports = async (awaited: RegExp) => {
    await manager.waitFor(
      `report ${awaited}`,
      async () => awaited.test(await readStatus()) || undefined,
    );
    const events = ["events", "--kind", "certificate", "--since", "1h", "--until", "0s"];
    return [
      await readStatus(),
      await swarm.mustCtl(...events),
      readFileSync(manager.logFile, "utf8"),
    ];
  };

  for (const report of await readReports(/\n\nshop.example.com: /)) {
    expect(report).toContain(`swarmctl certificate renew ${host} (Please visit: ${link} )`);
  }
  isPaused = false;
  await swarm.mustCtl("certificate", "renew", host);
  for (const report of await readReports(/valid .* in [23] days.*explains the renewal time/s)) {
    expect(report).toContain(explanationURL);
    expect(report).not.toContain("p4ssword");
  }
  const requests = ["/", "/nonce", "/new-order", "/finalize", "/renewal-info"].map(ca.count);
  expect(proxy.requests.length).toBeGreaterThan(requests.reduce((sum, count) => sum + count));
  expect(new Set(proxy.requests.map(([, login]) => login))).toEqual(new Set(["user:p4ssword"]));
});
