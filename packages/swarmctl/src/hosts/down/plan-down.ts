// How hosts are given back: which of them are in a swarm, what is left of it, and who tells it.
import type { Node } from "@swarmkit/proto/types";
import { isManagerNow, type SurveyedHost } from "../up/survey.ts";
import { isManager, isReachable } from "../up/swarm-node.ts";

export interface DownPlan {
  readonly hosts: readonly SurveyedHost[];
  /** Nodes of the swarm that stay; undefined when no manager could be asked. */
  readonly staying: readonly Node[] | undefined;
  /** The swarm ends with these hosts. */
  readonly endsSwarm: boolean;
}

export function planDown(
  hosts: readonly SurveyedHost[],
  nodes: readonly Node[] | undefined,
): DownPlan {
  const leaving = new Set(hosts.map(({ facts }) => facts.certificate?.nodeId));
  const staying = nodes?.filter(({ id }) => !leaving.has(id));
  return { hosts, staying, endsSwarm: staying?.length === 0 };
}

/** Names in a message; a swarm may have thousands of nodes. */
const namedMax = 5;

/** Why the managers would refuse a demotion. They would say so only after the hosts have been drained. */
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
        "promote one of those nodes, name their hosts too, or use 'swarmctl node remove' for those that are gone",
    };
  }
  const missing = managers.filter((node) => !isReachable(node));
  if (missing.length * 2 < managers.length) return undefined;
  return {
    why: `manager ${listNames(missing)} does not answer, so the swarm would lose its quorum`,
    remedy: "start or demote that manager first",
  };
}

function listNames(nodes: readonly Node[]): string {
  const names = nodes.slice(0, namedMax).map(({ description, id }) => description?.hostname ?? id);
  return `${names.join(", ")}${nodes.length > namedMax ? ` and ${nodes.length - namedMax} more` : ""}`;
}

/** What the user says yes to. */
export function describeDown({ hosts, staying, endsSwarm }: DownPlan): string {
  const names = hosts.map(({ wanted }) => wanted.name).join(", ");
  if (endsSwarm) return `End the swarm with all its services, and take swarmkit off ${names}?`;
  const managers = staying?.filter(isManager).length;
  const rest = managers === undefined ? "" : ` (${managers} managers stay)`;
  return `Take ${names} out of the swarm${rest}, and swarmkit off them?`;
}
