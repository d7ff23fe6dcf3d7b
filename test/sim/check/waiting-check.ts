// Checks that a task waiting for a node or an address has a correct reason, as shown by `swarmctl task why`. The reason
// for each node is recomputed independently from the store's objects.
import type { Network, Node, Task } from "../../../packages/proto/gen/types.ts";
import { compareTaskStates, isTerminal } from "../../../packages/spec/src/index.ts";
import { explainTask } from "../../../packages/spec/src/problems/index.ts";
import { awaitedServicesOf } from "../../../packages/spec/src/stack/index.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { numbersOf } from "../../../packages/swarmd/src/testing/network-numbers.ts";
import {
  capacityOf,
  hostPortsOf,
  reservedBy,
  shareOf,
} from "../../../packages/swarmd/src/testing/node-shares.ts";
import { isHeldRightly } from "./start-order-check.ts";

interface Hindrance {
  /** The scheduler's message for this reason. */
  readonly words: string;
  isThere(task: Task, node: Node, others: readonly Task[], view: ReadView): boolean;
}

/** Listed in the order of the scheduler's filters. The scheduler reports the first failure for each node. */
const hindrances: readonly Hindrance[] = [
  {
    words: "not available for new tasks",
    isThere: (_, { status, spec }) => status.state !== "READY" || spec.availability !== "ACTIVE",
  },
  { words: "insufficient resources", isThere: lacksRoom },
  {
    words: "scheduling constraints not satisfied",
    // This is the only constraint that the simulation uses.
    isThere: (_, { role }) => role !== "WORKER",
  },
  {
    words: "host-mode port already in use",
    isThere: (task, _, others) => {
      const used = others.flatMap((other) => shareOf(other).names);
      return hostPortsOf(task).some((port) => used.includes(port));
    },
  },
  {
    words: "max replicas per node limit exceed",
    isThere: ({ serviceId, spec }, _, others) => {
      const { maxReplicas = 0 } = spec.placement ?? {};
      const replicas = others.filter(
        (other) =>
          other.serviceId === serviceId &&
          compareTaskStates(other.status.state, "ASSIGNED") >= 0 &&
          compareTaskStates(other.desiredState, "COMPLETE") <= 0,
      );
      return maxReplicas > 0 && replicas.length >= maxReplicas;
    },
  },
  {
    words: "cannot fulfill requested CSI volume mounts",
    isThere: (task, node, _, view) => lacksVolume(task, node, view),
  },
  {
    words: "no free address for",
    isThere: ({ networks }, { attachments }, _, view) =>
      networks.some(
        ({ network }) =>
          network !== undefined &&
          !attachments.some((own) => own.network?.id === network.id) &&
          countFree(view, network) === 0,
      ),
  },
];

/** Whether the task is waiting, cannot proceed, and reports the correct reason. */
export function isWaitingForReason(view: ReadView, task: Task): boolean {
  const { state } = task.status;
  const why = explainTask(task, {
    service: undefined,
    nodes: [],
    siblings: [],
    tasks: [],
    nowMs: 0,
  });
  const told = why.reasons.map((reason) => reason.why);
  if (state === "NEW") return told.length === 1 && isNetworkFull(view, told[0] ?? "");
  if (state !== "PENDING") return false;
  if (awaitedServicesOf(task).length > 0) return isHeldRightly(view, task);
  const found = findHindrances(view, task);
  // A task that is bound to a node keeps its still valid reason if the node fills up later.
  if (found.length === 1 && told.length === 1 && isStillWithoutAddress(view, task, told[0] ?? ""))
    return true;
  return (
    found.length > 0 &&
    found.length === told.length &&
    found.every(({ words, count }) => told.some((text) => isSaid(text, words, count)))
  );
}

function isStillWithoutAddress(view: ReadView, task: Task, reason: string): boolean {
  const node = view.get("node", task.nodeId);
  const lack = hindrances.find(({ words }) => words === "no free address for");
  if (node === undefined || lack === undefined) return false;
  return isSaid(reason, lack.words, 1) && lack.isThere(task, node, [], view);
}

/** Counts the nodes that are rejected first for each reason. Returns nothing if any node is suitable. */
function findHindrances(
  view: ReadView,
  task: Task,
): readonly { readonly words: string; readonly count: number }[] {
  const counts = new Map<string, number>();
  const nodes = view
    .find("node", { by: "all" })
    .filter(({ id }) => task.nodeId === "" || task.nodeId === id);
  for (const node of nodes) {
    const others = view.find("task", { by: "node", nodeId: node.id });
    const found = hindrances.find((hindrance) => hindrance.isThere(task, node, others, view));
    if (found === undefined) return [];
    counts.set(found.words, (counts.get(found.words) ?? 0) + 1);
  }
  return [...counts].map(([words, count]) => ({ words, count }));
}

/** The first number in a reason is the node count. */
function isSaid(text: string, words: string, count: number): boolean {
  return text.includes(words) && Number(/\d+/.exec(text)?.[0]) === count;
}

function lacksRoom(task: Task, node: Node, others: readonly Task[]): boolean {
  const free = new Map(capacityOf(node));
  for (const { amounts } of others.map(shareOf)) {
    for (const [kind, amount] of amounts) free.set(kind, (free.get(kind) ?? 0) - amount);
  }
  return [...reservedBy(task)].some(([kind, amount]) => amount > (free.get(kind) ?? 0));
}

/** Whether the task's volume is missing, not ready, or exclusive and in use by another task. */
function lacksVolume({ spec }: Task, node: Node, view: ReadView): boolean {
  const name = spec.container?.mounts.find(({ type }) => type === "CLUSTER")?.source;
  if (name === undefined) return false;
  const [volume] = view.find("volume", { by: "name", name });
  if (volume?.volumeInfo === undefined || volume.pendingDelete) return true;
  const places = volume.publishStatus;
  const isLeaving = places.some(({ nodeId, state }) => nodeId === node.id && state !== "PUBLISHED");
  if (isLeaving || volume.spec.accessMode?.sharing !== "NONE") return isLeaving;
  const isElsewhere = places.some(({ nodeId }) => nodeId !== node.id);
  const users = view
    .find("task", { by: "all" })
    .filter(({ volumes, status }) => !isTerminal(status.state) && volumes.length > 0);
  return isElsewhere || users.some(({ volumes }) => volumes.some(({ id }) => id === volume.id));
}

/** Whether no address is free, except for one reserved for the node of a pending task. */
function isNetworkFull(view: ReadView, reason: string): boolean {
  const name = /^network (\S+) has no free address/.exec(reason)?.[1] ?? "";
  const [network] = view.find("network", { by: "name", name });
  if (network === undefined) return false;
  const hasPending = view
    .find("task", { by: "task-state", state: "PENDING" })
    .some(({ networks }) => networks.some((own) => own.network?.id === network.id));
  return countFree(view, network) <= (hasPending ? 1 : 0);
}

/** Counts free addresses, excluding the network and broadcast addresses. */
function countFree(view: ReadView, { id, ipam }: Network): number {
  const [config] = ipam?.configs ?? [];
  if (config === undefined) return Number.POSITIVE_INFINITY;
  const size = 2 ** (32 - Number(config.subnet.split("/")[1]));
  const used = (["network", "service", "task", "node"] as const).flatMap((table) =>
    view.find(table, { by: "all" }).flatMap((object) => numbersOf({ table, object } as never)),
  );
  return size - 2 - used.filter((number) => number.endsWith(` of network ${id}`)).length;
}
