import type { ClusterSpec, Node } from "@swarmkit/proto/types";
import { encryptsNetworks, findEncryptionNeed } from "@swarmkit/spec/overlay";
import { findUnawareManagers } from "@swarmkit/spec/policies";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { hasOverlays, hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";

const namedNodesMax = 10;

/** Refuses to encrypt every network while a node would keep sending plaintext. A node that is down may still run tasks. */
export function checkEncryption(
  spec: ClusterSpec,
  before: ClusterSpec,
  view: ReadView,
): Refusal | undefined {
  if (!encryptsNetworks(spec) || encryptsNetworks(before)) return undefined;
  const needs = view
    .find("node", { by: "all" })
    .filter(hasOverlays)
    .flatMap((node) => {
      const need = node.description && findEncryptionNeed(node.description);
      return need === undefined ? [] : [`${hostOf(node)} needs ${need}`];
    });
  if (needs.length === 0) return undefined;
  return refuse(
    "failed-precondition",
    `cannot encrypt every network: ${needs.sort().slice(0, namedNodesMax).join("; ")}. Install what is missing and restart swarmd there`,
  );
}

/** An older manager would tell the nodes that follow it that their networks are not encrypted. */
export function checkEncryptionSupport(
  manager: Node,
  cluster: ClusterSpec | undefined,
): Refusal | undefined {
  const [unaware] = findUnawareManagers([manager], "encrypt-networks");
  if (unaware === undefined || !encryptsNetworks(cluster)) return undefined;
  return refuse(
    "failed-precondition",
    `cannot promote ${unaware}, which would ignore --encrypt-networks: upgrade it to a current swarmd first`,
  );
}
