import { X509Certificate } from "node:crypto";
import type { Cluster, Node } from "@swarmkit/proto/types";
import { isPending } from "@swarmkit/spec/problems";
import type { RootProgress } from "../../format/cluster.ts";

/** Returns the progress of a root CA rotation, or undefined if none is in progress. */
export function measureRootProgress(
  { rootCa }: Cluster,
  nodes: readonly Node[],
): RootProgress | undefined {
  const { rootRotation } = rootCa;
  if (rootRotation === undefined) return undefined;
  const { publicKey } = new X509Certificate(rootRotation.caCert);
  const key = publicKey.export({ type: "spki", format: "der" });
  const members = nodes.filter((node) => !isPending(node));
  const waiting = members.filter(({ description }) => {
    const issuerKey = description?.tlsInfo?.certIssuerPublicKey;
    return issuerKey === undefined || !key.equals(issuerKey);
  });
  return {
    nodeCount: members.length,
    waiting: waiting.map(({ description, id, status }) => {
      const name = description?.hostname || id;
      return status.state === "READY" ? name : `${name} (${status.state})`;
    }),
  };
}
