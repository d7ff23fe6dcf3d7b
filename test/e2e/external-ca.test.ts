// Tests an external CA that signs certificates for a swarm that never has the root key.
import { createPublicKey } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { connectOverTls } from "../../packages/swarmctl/src/client/tls/connect-over-tls.ts";
import { createPrivateKey, issueLeaf } from "../../packages/swarmd/src/shell/tls/x509.ts";
import { freePort, LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { CfsslSigner } from "../lib/servers/cfssl-signer.ts";

test("nodes wait for an external CA to sign, and a rotation returns to the built-in CA", async () => {
  const dir = makeTestDir();
  const signer = await CfsslSigner.create(dir.path);
  const externalCa = ["--external-ca", `protocol=cfssl,url=${signer.url}`];
  const swarm = new LocalSwarm({ directory: dir.path, flags: ["--executor", "fake"] });
  onTestFinished(async () => {
    await Promise.all(swarm.nodes.map((node) => node.stop("SIGKILL")));
    await signer.stop();
    dir.remove();
  });
  const manager = await swarm.addManager();
  putCertificates(manager.stateDirectory, signer);
  const address = `127.0.0.1:${await freePort()}`;
  manager.start([...externalCa, "--listen-users", address]);
  await swarm.waitUntilServing();
  // Without the root key, the users' listener presents the node's certificate.
  await expectTrusted(address, signer);

  // Nobody is there to sign: the request waits.
  const worker = await swarm.startWorker("worker-1");
  await manager.waitFor("miss the authority", () =>
    manager.hasLogged("certificate requests are waiting for an external CA") ? true : undefined,
  );
  await signer.start();
  // It would be tried again after ten seconds; a change of the cluster may be what it waits for.
  await swarm.mustCtl("cluster", "update", "default", "--taskhistory", "3");
  await worker.waitUntilReady();

  // The next root is the swarm's own; its certificate is the authority's last signature.
  await swarm.mustCtl("cluster", "update", "default", "--rotate-ca");
  await swarm.api.watch("the rotation to complete", async (client) => {
    const { clusters } = await client.call("ListClusters", {});
    return clusters.find(({ rootCa }) => rootCa.rootRotation === undefined);
  });
  await signer.stop();
  await (await swarm.startWorker("worker-2")).waitUntilReady();
  expect(await swarm.list("node", "ls")).toHaveLength(3);
  await expectTrusted(address, signer);
});

async function expectTrusted(address: string, { root }: CfsslSigner): Promise<void> {
  const limits = { timeoutMs: 30_000, signal: new AbortController().signal };
  const client = connectOverTls({ address, ca: root.certificatePem }, limits);
  const { certificates } = await client.call("ListRootCertificates", {}).finally(client.close);
  expect(certificates).toContain(root.certificatePem);
}

/** What the authority's operator gives to the first manager. */
function putCertificates(stateDirectory: string, { root }: CfsslSigner): void {
  const key = createPrivateKey();
  const certificate = issueLeaf({
    authority: root,
    publicKey: createPublicKey(key),
    subject: { nodeId: "firstmanager", role: "swarm-manager", organization: "theswarm" },
    nowMs: Date.now(),
    validityMs: 24 * 3_600_000,
  });
  const directory = join(stateDirectory, "certificates");
  mkdirSync(directory, { mode: 0o700 });
  writeFileSync(join(directory, "swarm-root-ca.crt"), root.certificatePem);
  writeFileSync(join(directory, "swarm-node.crt"), certificate);
  const keyPem = key.export({ type: "pkcs8", format: "pem" });
  writeFileSync(join(directory, "swarm-node.key"), keyPem, { mode: 0o600 });
}
