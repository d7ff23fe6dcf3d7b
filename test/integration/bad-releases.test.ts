// With safe defaults, releases broken versions of services that have no health check and no update settings, while
// clients call them through the gateway and the routing mesh.
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { GatewayLab } from "../lib/apps/gateway-lab.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";

const what = "bad releases";
const isPossible =
  hasGoEngine("bad-releases.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["openssl", "pebble"]) &&
  hasCondaProgramsFor(what, ["traefik"]);

const shell = (line: string) => ({ command: ["sh", "-c", line] });
const quickKinds: Readonly<Record<string, object>> = {
  "exits at once": shell("exit 1"),
  "exits with 0": shell("exit 0"),
  "exits after three seconds": shell("web & sleep 3; exit 1"),
  "has a missing image": { image: "localhost:5999/missing:1", pull_policy: "missing" },
  "has a missing command": { command: ["no-such-command"] },
  "cannot execute its command": { command: ["/etc/passwd"] },
  "has an unknown user": { user: "nobody-here" },
  "runs out of memory": { ...shell("exec tail /dev/zero"), mem_limit: "16m", memswap_limit: "16m" },
};
/** These fail only after two minutes, so each has a stack of its own. */
const slowKinds = {
  silent: { command: ["sleep", "999"], init: true },
  loopback: { environment: { PORT: "127.0.0.1:80" } },
};
const stacks = ["quick", ...Object.keys(slowKinds)];
const names = ["one", "three"] as const;
const hostNames = stacks.flatMap((stack) => names.map((name) => `${name}.${stack}.example.com`));

let lab: GatewayLab;

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    lab = await GatewayLab.start({ ...productionHeartbeat, managers: 1 }, ["one", "two"]);
    await ctl("cluster update --defaults safe");
    await ctl("gateway enable --email ops@example.com", ...lab.pebble.gatewayFlags);
    // Nothing ever listens on port 81.
    const mesh = ctl(
      "service create --name mesh --no-resolve-image --pull never -p 8000:80 -p 8001:81 swarmkit-test:latest",
    );
    await Promise.all([mesh, ...stacks.map((stack) => deploy(stack, {}, 0))]);
    for (const host of hostNames) {
      for (const address of lab.addresses)
        await lab.hosts.until(
          host,
          () => lab.pebble.curl(address, `https://${host}/`),
          /^swarmkit-test/,
        );
    }
  });

  afterAll(() => lab?.destroy());

  test("no request fails", { timeout: 280_000 }, async ({ annotate }) => {
    const outside = await lab.hosts.launcherOutside();
    const rootsPath = lab.pebble.path("root.pem");
    const urls = lab.addresses.map((address) => `https://${address}/`);
    const callers = [
      ...hostNames.map(
        (host) =>
          new SteadyCaller(outside, urls, { keeps: true, everyMs: 100, tls: { host, rootsPath } }),
      ),
      new SteadyCaller(
        outside,
        lab.addresses.map((it) => `http://${it}:8000/`),
        { everyMs: 100 },
      ),
    ];
    const releases = await Promise.allSettled([
      releaseQuickKinds(),
      ...Object.entries(slowKinds).map(releaseSlowKind),
      releaseOnMesh(),
    ]);
    const counts = await Promise.all(callers.map((caller) => caller.stop()));
    await annotate(`requests: ${counts.map(({ done }) => done).join(", ")}`);
    for (const release of releases) if (release.status === "rejected") throw release.reason;
    expect(counts.flatMap(({ failures }) => failures)).toEqual([]);
    for (const { done } of counts) expect(done).toBeGreaterThan(500);
  });
});

async function releaseQuickKinds(): Promise<void> {
  const listTasks = async () =>
    (await ctl("stack ps quick -q --filter desired-state=running")).split("\n").sort();
  const before = await listTasks();
  for (const [kind, changes] of Object.entries(quickKinds)) {
    await deploy("quick", { one: changes, three: changes }, 8);
    await lab.hosts.until(kind, async () => ctl("stack services quick"), /1\/1.*3\/3/s);
  }
  const typo = { deploy: { labels: { "swarmkit.ts.routes": "one.quick.example.com:81" } } };
  expect(await deploy("quick", { one: typo }, 1)).toContain("but not on port 81");
  expect(await listTasks()).toEqual(before);
}

async function releaseSlowKind([stack, changes]: [string, object]): Promise<void> {
  const output = await deploy(stack, { one: changes, three: changes }, 8);
  expect(output).toContain("did not accept connections on port 80");
}

/** A good version that listens only after the monitor period. */
async function releaseOnMesh(): Promise<void> {
  await ctl("service update mesh --args", "sh,-c,sleep 12; exec web");
}

/** Returns the output. */
async function deploy(
  stack: string,
  changes: Partial<Record<(typeof names)[number], object>>,
  exitCode: number,
): Promise<string> {
  const services = names.map((name) => [
    name,
    {
      image: "swarmkit-test:latest",
      pull_policy: "never",
      scale: name === "one" ? 1 : 3,
      deploy: { labels: { "swarmkit.ts.routes": `${name}.${stack}.example.com:80` } },
      ...changes[name],
    },
  ]);
  const path = lab.pebble.path(`${stack}.yaml`);
  writeFileSync(path, JSON.stringify({ services: Object.fromEntries(services) }));
  const { status, stderr, stdout } = await lab.hosts.local.ctl(
    "stack",
    "deploy",
    "--resolve-image",
    "never",
    "-c",
    path,
    stack,
  );
  expect(status, `${JSON.stringify(changes)}\n${stdout}${stderr}`).toBe(exitCode);
  return stdout + stderr;
}

function ctl(line: string, ...more: readonly string[]): Promise<string> {
  return lab.hosts.local.mustCtl(...line.split(" "), ...more);
}
