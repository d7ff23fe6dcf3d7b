// Plans `down`: which hosts leave the swarm, and which nodes remain.

import type { Node } from "@swarmkit/proto/types";
import { nameSome } from "@swarmkit/spec/parse";
import { isManagerNow, type SurveyedHost } from "../up/survey.ts";
import { isManager, isReachable } from "../up/swarm-node.ts";

export interface DownPlan {
  readonly hosts: readonly SurveyedHost[];
  /** The nodes that remain in the swarm, or undefined if no manager could be reached. */
  readonly staying: readonly Node[] | undefined;
  /** The nodes that the swarm still lists for hosts that have already left it. */
  readonly former: readonly Node[];
  /** Whether these hosts are the swarm's last nodes. */
  readonly endsSwarm: boolean;
}

export function planDown(
  hosts: readonly SurveyedHost[],
  nodes: readonly Node[] | undefined,
): DownPlan {
  const leaving = new Set(hosts.map(({ facts }) => facts.certificate?.nodeId));
  const others = nodes?.filter(({ id }) => !leaving.has(id));
  const former = others?.filter((node) => isFormerNode(node, hosts)) ?? [];
  // A former manager still counts toward the quorum.
  const staying = others?.filter((node) => isManager(node) || !former.includes(node));
  return { hosts, staying, former, endsSwarm: staying?.length === 0 };
}

/** A host that has left has no node ID, so only its name remains, and its address until the node is marked DOWN. */
export function isFormerNode(
  { description, status }: Node,
  hosts: readonly SurveyedHost[],
): boolean {
  return hosts.some(
    ({ address, facts }) =>
      facts.certificate === undefined &&
      facts.hostname !== undefined &&
      facts.hostname === description?.hostname &&
      (status.state === "DOWN" || status.addr === address),
  );
}

/**
 * Detects early that the managers would reject a demotion, which they would report only after the hosts were drained.
 */
export function findObstacle({
  hosts,
  staying = [],
}: DownPlan): { readonly why: string; readonly remedy: string } | undefined {
  if (staying.length === 0 || !hosts.some(isManagerNow)) return undefined;
  const managers = staying.filter(isManager);
  if (managers.length === 0) {
    return {
      why: `no manager would be left for ${listNames(staying)}`,
      remedy:
        "promote one of those nodes, include their hosts too, or run 'swarmctl node remove' for any that no longer exist",
    };
  }
  const missing = managers.filter((node) => !isReachable(node));
  if (missing.length * 2 < managers.length) return undefined;
  return {
    why: `manager ${listNames(missing)} is unreachable, so the swarm would lose its quorum`,
    remedy: "start or demote that manager first",
  };
}

function listNames(nodes: readonly Node[]): string {
  return nameSome(nodes.map(({ description, id }) => description?.hostname ?? id));
}

/** The confirmation prompt. */
export function describeDown({ hosts, staying, endsSwarm }: DownPlan): string {
  const names = hosts.map(({ wanted }) => wanted.name).join(", ");
  // The user may be working on a node of another swarm.
  if (endsSwarm)
    return `Destroy the swarm that consists only of ${names}, with all its services, and uninstall swarmd there?`;
  const managers = staying?.filter(isManager).length;
  const hasMembers = hosts.some(({ facts }) => facts.certificate !== undefined);
  const unknown = hasMembers ? " without draining" : "";
  const rest = managers === undefined ? unknown : ` (${managers} managers remain)`;
  return `Remove ${names} from the swarm${rest} and uninstall swarmd?`;
}
