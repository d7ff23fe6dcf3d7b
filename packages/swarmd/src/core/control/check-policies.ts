// Validates the policy labels of the swarm and of join tokens, including whether every manager would enforce them.

import type { ClusterSpec, NodeSpec } from "@swarmkit/proto/types";
import { checkLeaderNeeds } from "@swarmkit/spec/admission";
import { blocksSafeDefaults } from "@swarmkit/spec/data-model";
import { floatingIpPolicy } from "@swarmkit/spec/floating-ip";
import { encryptsNetworks, findEncryptionNeed, knownAddressesOf } from "@swarmkit/spec/overlay";
import { nameSome } from "@swarmkit/spec/parse";
import {
  checkClusterPolicies,
  checkNodePolicies,
  clusterPolicies,
  defaultsPolicy,
  findNewPolicies,
  nodePolicies,
  readPolicy,
} from "@swarmkit/spec/policies";
import { supportsOverlays } from "@swarmkit/spec/problems";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";

const namedNodesMax = 10;

export function checkNodeLabels(
  spec: NodeSpec,
  before: NodeSpec,
  view: ReadView,
): Refusal | undefined {
  return (
    checkNodePolicies(spec, before) ??
    checkLeaderNeeds(view, findNewPolicies(nodePolicies, spec, before))
  );
}

export function checkClusterLabels(
  spec: ClusterSpec,
  before: ClusterSpec,
  view: ReadView,
): Refusal | undefined {
  return (
    checkClusterPolicies(spec, before) ??
    checkEncryption(spec, before, view) ??
    checkFloatingIp(spec, before, view) ??
    checkLeaderNeeds(view, findNewPolicies(clusterPolicies, spec, before)) ??
    checkWorkers(spec, before, view)
  );
}

/** Refuses safe defaults while a worker's swarmd would discard the volumes that they promise to keep. */
function checkWorkers(spec: ClusterSpec, before: ClusterSpec, view: ReadView): Refusal | undefined {
  if (findNewPolicies([defaultsPolicy], spec, before).length === 0) return undefined;
  const earlier = view.find("node", { by: "all" }).filter((it) => blocksSafeDefaults(it, before));
  if (earlier.length === 0) return undefined;
  return refuse(
    "failed-precondition",
    `these workers run an earlier release, on which anonymous volumes end with their task: ${nameSome(earlier.map(hostOf))}; upgrade or remove them first`,
  );
}

/** Refuses to encrypt every network while a node would keep sending plaintext. A node that is down may still run tasks. */
function checkEncryption(
  spec: ClusterSpec,
  before: ClusterSpec,
  view: ReadView,
): Refusal | undefined {
  if (!encryptsNetworks(spec) || encryptsNetworks(before)) return undefined;
  const needs = view
    .find("node", { by: "all" })
    .filter(supportsOverlays)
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

function checkFloatingIp(
  spec: ClusterSpec,
  before: ClusterSpec,
  view: ReadView,
): Refusal | undefined {
  const address = readPolicy(floatingIpPolicy, spec);
  if (address === "" || address === readPolicy(floatingIpPolicy, before)) return undefined;
  const owner = view
    .find("node", { by: "all" })
    .find((node) => knownAddressesOf(node).includes(address));
  if (owner === undefined) return undefined;
  const why = `it is the address of node ${owner.description?.hostname ?? owner.id}; choose an unused address`;
  return refuse("invalid-argument", `${address} cannot be the floating IP: ${why}`);
}
