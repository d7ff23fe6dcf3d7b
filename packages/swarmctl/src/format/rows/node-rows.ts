import type { Node } from "@swarmkit/proto/types";
import { membershipOf } from "@swarmkit/spec/problems";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { type RowOf, type Rows, toWord } from "./row.ts";

/** Docker's field names, plus `Membership` and `Version`. */
const headings = {
  ID: "ID",
  Self: "",
  Hostname: "HOSTNAME",
  Status: "STATUS",
  Availability: "AVAILABILITY",
  ManagerStatus: "MANAGER STATUS",
  TLSStatus: "TLS STATUS",
  EngineVersion: "ENGINE VERSION",
  Membership: "MEMBERSHIP",
  Version: "VERSION",
} as const;

/** Additional data needed to build node rows. */
export interface NodeFacts {
  /** The node of the connected manager. */
  readonly ownNodeId: string | undefined;
  /** The signing CA's public key in DER, or undefined if it is unknown. */
  readonly issuerKey: Uint8Array | undefined;
}

export function toNodeRows(nodes: readonly Node[], { ownNodeId, issuerKey }: NodeFacts): Rows {
  const rows = nodes.map((node): RowOf<typeof headings> => {
    const { id, description, managerStatus, spec, status } = node;
    return {
      values: {
        ID: id,
        Self: id === ownNodeId,
        Hostname: description?.hostname ?? "",
        Status: toWord(status.state),
        Availability: toWord(spec.availability),
        ManagerStatus: managerStatus?.leader ? "Leader" : toWord(managerStatus?.reachability ?? ""),
        TLSStatus: describeCertificate(node, issuerKey),
        EngineVersion: description?.engine?.engineVersion ?? "",
        Membership: toWord(membershipOf(node)),
        Version: swarmdVersionOf(node),
      },
    };
  });
  return { headings, rows };
}

/**
 * Reports whether the current CA issued the node's certificate. During a rotation, some nodes still have an old one.
 */
function describeCertificate({ description }: Node, issuerKey: Uint8Array | undefined): string {
  const { certIssuerPublicKey: key = new Uint8Array() } = description?.tlsInfo ?? {};
  if (key.length === 0 || issuerKey === undefined) return "Unknown";
  const isSame = key.length === issuerKey.length && key.every((byte, at) => byte === issuerKey[at]);
  return isSame ? "Ready" : "Needs Rotation";
}
