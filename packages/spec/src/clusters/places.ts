// Where the members of a cluster are, and where a drain may take them.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { takesTasks } from "../fitness/judge-fitness.ts";
import { meetsConstraints } from "../index.ts";
import { readLabel, taskMarkers } from "../labels.ts";
import { isWanted } from "../liveness.ts";
import { findDataNode } from "../local-data/read-model/bindings.ts";
import { keyOfSlot, userOfSlot } from "../local-data/read-model/slot-locator.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import type { Reason } from "../problems/reason.ts";
import type { SwarmState } from "../swarm-state.ts";
import { advise, type Remedy } from "../text/action.ts";
import { nodeName } from "../text/names.ts";
import { newestFirst } from "../text/time.ts";
import { findMemberServices, listClusters } from "./members.ts";

export interface Member {
  /** `SERVICE.SLOT`. */
  readonly key: string;
  readonly service: Service;
  readonly slot: number;
  /** The tasks that are meant to run, newest first. */
  readonly tasks: readonly Task[];
  /** The node of its newest task that has one, or else the node to which it will return. Empty if there is neither. */
  readonly nodeId: string;
}

/** Returns the members of the service's cluster, including those that have no task yet. */
export function listMembers(state: SwarmState, service: Service | undefined): readonly Member[] {
  const services = service === undefined ? [] : findMemberServices(state, service.spec);
  return services.flatMap((it) => listReplicas(state, it));
}

function listReplicas(state: SwarmState, service: Service): readonly Member[] {
  const wanted = state.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  const bySlot = Map.groupBy(wanted.sort(newestFirst), ({ slot }) => slot);
  for (let slot = 1; bySlot.size < (service.spec.replicated?.replicas ?? 0); slot += 1)
    bySlot.set(slot, bySlot.get(slot) ?? []);
  return [...bySlot]
    .sort(([left], [right]) => left - right)
    .map(([slot, tasks]) => {
      const nodeId =
        tasks.find((it) => it.nodeId !== "")?.nodeId ??
        findDataNode(state, userOfSlot(state, service, slot))?.nodeId ??
        (tasks[0] && drainedFrom(tasks[0])) ??
        findLastNodeId(state, service, slot);
      return { key: keyOfSlot(service, slot), service, slot, tasks, nodeId: nodeId ?? "" };
    });
}

/** A member keeps its place between two tasks, or one that waits for a free host would take it. */
function findLastNodeId(state: SwarmState, { id }: Service, slot: number): string | undefined {
  const [last] = state
    .find("task", { by: "slot", serviceId: id, slot })
    .filter((it) => it.nodeId !== "" && it.desiredState !== "REMOVE")
    .sort(newestFirst);
  const node = last && state.get("node", last.nodeId);
  return node && takesTasks(node) ? node.id : undefined;
}

/** Returns the ID of the node whose drain has displaced the member for which the task was created. */
export function drainedFrom({ annotations }: Task): string | undefined {
  return readLabel(annotations.labels, taskMarkers.drainedFrom);
}

/** Whether a cluster of this size has no majority without `count` of its members. Smaller ones survive no loss anyway. */
export function breaksMajority(count: number, size: number): boolean {
  return size >= 3 && 2 * count >= size;
}

export interface Departure extends Member {
  /** The other nodes that take tasks, meet the member's constraints, and have no member of its cluster. */
  readonly freeNodes: readonly Node[];
  /** All services of its cluster. */
  readonly peers: readonly Service[];
}

/** Returns the members on a node, of all clusters, with the nodes to which its drain may move each. */
export function listDepartures(state: SwarmState, nodeId: string): readonly Departure[] {
  return [...listClusters(state).values()].flatMap((peers) => {
    const members = listMembers(state, peers[0]);
    const occupied = new Set(members.map((it) => it.nodeId));
    return members
      .filter((it) => it.nodeId === nodeId)
      .map((member) => {
        const freeNodes = state
          .find("node", { by: "all" })
          .filter((it) => !occupied.has(it.id) && takesTasks(it))
          .filter((it) => meetsConstraints(member.service.spec.task, it));
        return { ...member, freeNodes, peers };
      });
  });
}

/** Returns the members that a drain of the node stops instead of moving. */
export function listStranded(state: SwarmState, nodeId: string): readonly Departure[] {
  return listDepartures(state, nodeId).filter(({ freeNodes }) => freeNodes.length === 0);
}

export const noFreeHost = "every other host that can run it already has a member of its cluster";

/** The ways to start a stranded member. A drain that leaves volumes behind takes none to a new node. */
export function adviseOnStranded(key: string, host: string, hasData: boolean): Remedy {
  const add = hasData
    ? `add a node and run 'swarmctl node drain ${formatShellLine([host])} --move-volumes'`
    : "add a node";
  const keep = hasData ? `; do not remove ${host} while it has the member's data` : "";
  return advise(
    { kind: "activate", name: host },
    (it) =>
      `run ${it} when the host is ready, or ${add}, or let two members share a host with 'swarmctl service move ${key} NODE'${keep}`,
  );
}

/** Its peers have its data, but most programs must know that the member is new before it writes its first files. */
export function adviseOnLostMember(key: string): string {
  return `remove that member with the application's own tools and prepare it to join again, and only then run 'swarmctl service move ${key} NODE --no-copy' and accept that it starts without its data`;
}

/** Says what a drain does to a stranded member. */
export function explainStranded(
  state: SwarmState,
  member: Member,
  node: Node,
): Reason & { readonly hasData: boolean } {
  const { key, service, slot } = member;
  const host = nodeName(node);
  const hasData = findDataNode(state, userOfSlot(state, service, slot))?.hasData === true;
  const why = `${key} stops and waits for ${host}${hasData ? ", which keeps its data" : ""}: ${noFreeHost}`;
  return { why, hasData, ...adviseOnStranded(key, host, hasData) };
}
