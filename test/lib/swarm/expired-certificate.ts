import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { toNodeIdentity } from "../../../packages/swarmd/src/shell/identity/node-identity.ts";
import { statePaths } from "../../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { issueLeaf } from "../../../packages/swarmd/src/shell/tls/x509.ts";
import type { LocalNode } from "../../../scripts/lib/swarm/local-swarm.ts";
import { openStore } from "./stored-store.ts";

const dayMs = 24 * 3_600_000;

/**
 * Gives a stopped node a certificate that expired a day ago, signed by its swarm's root CA. The CA key is read from the
 * Raft log of `manager`, which must also be stopped.
 */
export async function letExpire(node: LocalNode, manager: LocalNode = node): Promise<void> {
  const { nodeCertificate } = statePaths(node.stateDirectory);
  const certificatePem = readFileSync(nodeCertificate, "utf8");
  const subject = toNodeIdentity({ certificatePem, keyPem: "", rootPem: "" }, nodeCertificate);
  const [cluster] = (await openStore(manager)).find("cluster", { by: "all" });
  if (cluster === undefined) throw new Error(`${manager.name} has no cluster object`);
  const expired = issueLeaf({
    authority: {
      certificatePem: Buffer.from(cluster.rootCa.caCert).toString(),
      key: createPrivateKey(Buffer.from(cluster.rootCa.caKey)),
    },
    publicKey: new X509Certificate(certificatePem).publicKey,
    subject,
    nowMs: Date.now() - 2 * dayMs,
    validityMs: dayMs,
  });
  writeFileSync(nodeCertificate, expired);
}
