// Simulated root certificates. One byte string serves as a root's certificate, name and key, and each node records
// which root issued its certificate.
import type { Node, NodeTLSInfo } from "../../../packages/proto/gen/types.ts";
import { type Outcome, refuse, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  type RootFacts,
  signingRootOf,
} from "../../../packages/swarmd/src/core/model/root-certificate.ts";
import type { ReadView, WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";

/** The swarm's initial root certificate. */
export const firstRoot: Uint8Array = new Uint8Array([1]);

export function readRoot(root: Uint8Array): RootFacts {
  return { subject: root, publicKey: root, digest: root };
}

/** Returns the TLS information that a node reports for a certificate issued by this root. */
export function describeIssuer(root: Uint8Array): NodeTLSInfo {
  return { trustRoot: root, certIssuerSubject: root, certIssuerPublicKey: root };
}

/** Renews a node's certificate and returns the issuing root. */
export function renewCertificate(tx: WriteTransaction, nodeId: string): Outcome<Uint8Array> {
  const [cluster] = tx.find("cluster", { by: "all" });
  const node = tx.get("node", nodeId);
  if (cluster === undefined || node === undefined) return refuse("not-found", "no such node");
  const status = { state: "ISSUED", err: "" } as const;
  const made = tx.update("node", { ...node, certificate: { ...node.certificate, status } });
  return made.ok ? succeed(signingRootOf(cluster.rootCa)) : refuse("aborted", made.message);
}

/** Starts a rotation to a new root, even if another rotation is in progress. */
export function rotateTo(tx: WriteTransaction, caCert: Uint8Array): Outcome<void> {
  const [cluster] = tx.find("cluster", { by: "all" });
  if (cluster === undefined) return refuse("not-found", "there is no cluster yet");
  if (signingRootOf(cluster.rootCa)[0] === caCert[0]) return succeed(undefined);
  const rootRotation = { caCert, caKey: caCert, crossSignedCaCert: caCert };
  const made = tx.update("cluster", { ...cluster, rootCa: { ...cluster.rootCa, rootRotation } });
  return made.ok ? succeed(undefined) : refuse("aborted", made.message);
}

/** Describes why the rotation is incomplete, or returns undefined if it has finished. */
export function findRootTrouble(view: ReadView, wanted: Uint8Array): string | undefined {
  const rootCa = view.find("cluster", { by: "all" })[0]?.rootCa;
  if (rootCa?.rootRotation === undefined && rootCa?.caCert[0] === wanted[0]) return undefined;
  const states = view
    .find("node", { by: "all" })
    .map(({ id, certificate }: Node) => `${id} ${certificate.status.state}`);
  return `the root is ${rootCa?.caCert[0]}, not ${wanted[0]}: ${states.join(", ")}`;
}
