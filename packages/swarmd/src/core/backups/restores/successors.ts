// Lets the nodes of a recovered swarm take the places of the lost ones, so that placement constraints can be met.

import type { Node, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import type { FormerNode } from "@swarmkit/spec/backups";
import {
  type DirectoryRecord,
  directoryRecords,
  type HostName,
  homeRecords,
  isOnOwnDisk,
  toHostName,
} from "@swarmkit/spec/directories";
import { labelPrefix } from "@swarmkit/spec/labels";
import {
  admitsLinks,
  formatLendCommand,
  formatLoan,
  type Loan,
  listLoans,
  readConstraints,
  toLoanClaim,
} from "@swarmkit/spec/loans";
import { claimKey, claimRecords, type RecordKind } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { isEqual } from "../../lib/equal.ts";
import { hostOf } from "../../model/engine-support.ts";
import { isPendingNode } from "../../model/pending-node.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../../records/records.ts";
import { succeedSlots } from "../../records/slot-data.ts";
import type { Batch, ReadView } from "../../store/types.ts";

const nodeConstraint = /^(\s*node\.(id|hostname)\s*[=!]=\s*)(.*?)\s*$/i;

/** Omits the project's own labels, which describe drains and other state of the lost hosts. */
export function describeNodes(view: ReadView): readonly FormerNode[] {
  return listNodes(view).map((node) => {
    const labels = Object.entries(node.spec.annotations.labels);
    const own = labels.filter(([key]) => !key.startsWith(labelPrefix));
    return { id: node.id, hostname: hostOf(node), labels: Object.fromEntries(own) };
  });
}

/** Copies labels and rewrites the constraints that name a node. Returns what the user should know. It can be repeated. */
export function succeedNodes(store: Batch, formers: readonly FormerNode[]): readonly string[] {
  const successors = chooseSuccessors(formers, listNodes(store));
  const notes: string[] = [];
  for (const [former, { id }] of successors) {
    store.update((tx) => {
      const node = tx.get("node", id);
      if (node === undefined) return;
      const { annotations } = node.spec;
      const labels = { ...former.labels, ...annotations.labels };
      tx.update("node", {
        ...node,
        spec: { ...node.spec, annotations: { ...annotations, labels } },
      });
      const dropped = Object.entries(former.labels).filter(([key, value]) => labels[key] !== value);
      const except = dropped.map(
        ([key, value]) => `, but not ${key}=${value}, as it has ${key}=${labels[key]}`,
      );
      const remedy =
        dropped.length > 0
          ? "; add a host with what it lacks, or change the constraints that need it"
          : "";
      if (hostOf(node) !== former.hostname || dropped.length > 0)
        notes.push(
          `${hostOf(node)} takes the place of ${former.hostname}, with its labels${except.join("")}${remedy}`,
        );
    });
  }
  for (const [former, node] of successors) {
    passOn(store, homeRecords, former, () => toHostName(node));
    passOn(store, directoryRecords, former, (it) => toSuccessor(it, toHostName(node)));
    notes.push(...endLoans(store, former, node));
  }
  succeedSlots(store, formers);
  const rewrite = (task: TaskSpec): TaskSpec => rewriteConstraints(task, successors);
  const rewriteSpec = (spec: ServiceSpec): ServiceSpec => ({ ...spec, task: rewrite(spec.task) });
  for (const service of store.find("service", { by: "all" })) {
    const spec = rewriteSpec(service.spec);
    if (isEqual(spec, service.spec)) continue;
    const previousSpec = service.previousSpec && rewriteSpec(service.previousSpec);
    for (const task of store.find("task", { by: "service", serviceId: service.id }))
      store.update((tx) => tx.update("task", { ...task, spec: rewrite(task.spec) }));
    store.update((tx) => tx.update("service", { ...service, spec, previousSpec }));
    if (ownerIdOf(spec) !== undefined) continue;
    const changed = spec.task.placement?.constraints.filter((it) => nodeConstraint.test(it));
    notes.push(
      `${spec.annotations.name} now has the constraint ${changed?.join(", ")}; update your files`,
    );
  }
  return notes;
}

function passOn<T extends HostName>(
  store: Batch,
  kind: RecordKind<T>,
  former: FormerNode,
  change: (record: T) => Partial<T>,
): void {
  for (const [key, it] of listRecords(store, kind)) {
    const hasRejoined =
      it.hostname === former.hostname && store.get("node", it.nodeId) === undefined;
    if (it.nodeId === former.id || hasRejoined)
      store.update((tx) => changeRecord(tx, kind, key, change(it)));
  }
}

/**
 * A path or a device may be something else on another host, so only an administrator lends it there. The restored files
 * may have the stack's links, against which an ended loan still protects.
 */
function endLoans(store: Batch, former: FormerNode, node: Node): readonly string[] {
  return listLoans(store)
    .filter((loan) => endsWithHost(loan, former, node))
    .flatMap((loan) => {
      const next = { ...loan, nodes: hostOf(node), nodeId: node.id, isEnded: true };
      const claim = toLoanClaim(next);
      store.update((tx) => {
        removeRecord(tx, claimRecords, claimKey(toLoanClaim(loan)));
        if (admitsLinks(loan) && !findRecord(tx, claimRecords, claimKey(claim)))
          putRecord(tx, claimRecords, claimKey(claim), claim);
      });
      if (loan.isEnded) return [];
      return `the loan ${formatLoan(loan)} has ended with its host; for the deployers of ${loan.stack}, run '${formatLendCommand(loan.stack, [next])}'`;
    });
}

/** A successor with the same name keeps the loans that name the host, but has another ID. */
function endsWithHost({ nodeId, nodes }: Loan, former: FormerNode, node: Node): boolean {
  const requires = (key: string, value: string): boolean =>
    (readConstraints(nodes) ?? []).some(
      (it) => (it.key + it.operator + it.value).toLowerCase() === `${key}==${value}`.toLowerCase(),
    );
  if (node.id !== former.id && requires("node.id", former.id)) return true;
  if (hostOf(node) === former.hostname) return false;
  return (
    nodeId === former.id || nodes === former.hostname || requires("node.hostname", former.hostname)
  );
}

/** The lost host is asked for its files if it returns, because they are later than any backup. */
function toSuccessor(record: DirectoryRecord, host: HostName): Partial<DirectoryRecord> {
  const { hostname, isWritable, unusedOn = [] } = record;
  const isLeft = isWritable && isOnOwnDisk(record) && hostname !== host.hostname;
  return isLeft ? { ...host, unusedOn: [...new Set([...unusedOn, hostname])] } : host;
}

/** A host with the same name comes first. The others are paired in order, and take several places if there are too few. */
function chooseSuccessors(
  formers: readonly FormerNode[],
  nodes: readonly Node[],
): ReadonlyMap<FormerNode, Node> {
  const isNew = (node: Node): boolean => !formers.some((it) => it.hostname === hostOf(node));
  const queue = [...nodes.filter(isNew), ...nodes.filter((node) => !isNew(node))];
  const successors = new Map<FormerNode, Node>();
  let position = 0;
  for (const former of formers) {
    const namesake = nodes.find((node) => hostOf(node) === former.hostname);
    const node = namesake ?? queue[position++ % queue.length];
    if (node !== undefined) successors.set(former, node);
  }
  return successors;
}

function rewriteConstraints(task: TaskSpec, successors: ReadonlyMap<FormerNode, Node>): TaskSpec {
  const { placement } = task;
  if (placement === undefined) return task;
  const findNamed = (key: string, value: string): FormerNode | undefined =>
    [...successors.keys()].find(
      ({ id, hostname }) =>
        (key.toLowerCase() === "id" ? id : hostname).toLowerCase() === value.toLowerCase(),
    );
  const excluded = placement.constraints.map((it) => {
    const [, head = "", key = "", value = ""] = nodeConstraint.exec(it) ?? [];
    return head.includes("!=") ? findNamed(key, value) : undefined;
  });
  const allowed = [...successors].flatMap(([former, node]) =>
    excluded.includes(former) ? [] : node,
  );
  const replace = (whole: string, head: string, key: string, value: string): string => {
    const former = findNamed(key, value);
    const node = former && successors.get(former);
    // A node that also takes the place of an allowed one must not be excluded.
    if (node === undefined || (head.includes("!=") && allowed.includes(node))) return whole;
    return head + (key.toLowerCase() === "id" ? node.id : hostOf(node));
  };
  const constraints = placement.constraints.map((it) => it.replace(nodeConstraint, replace));
  return { ...task, placement: { ...placement, constraints } };
}

/** Managers first, and then by name. */
function listNodes(view: ReadView): readonly Node[] {
  const isWorker = ({ spec }: Node): number => Number(spec.desiredRole !== "MANAGER");
  return view
    .find("node", { by: "all" })
    .filter((node) => node.description !== undefined && !isPendingNode(node))
    .sort(
      (left, right) => isWorker(left) - isWorker(right) || compareText(hostOf(left), hostOf(right)),
    );
}
