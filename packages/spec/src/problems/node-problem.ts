import type { Node, Task } from "@swarmkit/proto/types";
import { hostFaultKinds, judgeFitness, outageMessages } from "../fitness/index.ts";
import { isWanted } from "../index.ts";
import {
  listVolumeMounts,
  type MoveRecord,
  moveRecords,
  pressuresOf,
  readUnfitWait,
} from "../local-data/index.ts";
import {
  dataPathAddressOf,
  networkProblemOf,
  networkProblemsOf,
  pathFaultsOf,
  privateAddressOf,
} from "../overlay/index.ts";
import { formatShellLine } from "../parse/index.ts";
import { moveVolumesPolicy, readPolicy } from "../policies/index.ts";
import { cacheByIdentity, listRecords, type SwarmState } from "../swarm-state.ts";
import { advise, formatAction } from "../text/action.ts";
import { nameSome, nodeName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import { adviseOnFailedDrain } from "./explain-data.ts";
import { explainFault, explainSilence, listFaults } from "./explain-fitness.ts";
import { adviceToKeepData, explainNode } from "./explain-task.ts";
import { isPending } from "./membership.ts";
import { type Detection, type Verdicts, warning } from "./problem.ts";
import type { Reason } from "./reason.ts";
import type { SwarmFacts } from "./swarm-facts.ts";

type NodeCode =
  | "node-down"
  | "node-fault"
  | "node-pending"
  | "node-degraded"
  | "drain-failed"
  | "manager-unreachable";

export function detectNode(listed: Node, { nodesById, state }: SwarmFacts): Verdicts<NodeCode> {
  const { contact, fault, isCounted } = judgeFitness(listed);
  const lostId = `node/${listed.id}`;
  const warningId = `node-warning/${listed.id}`;
  const isConnected = hasSession(listed);
  // A node without a session is unreachable as a matter of course.
  const node = isConnected ? listed : { ...listed, managerStatus: undefined };
  const moves = node.spec.availability === "DRAIN" ? [...listRecords(state, moveRecords)] : [];
  const current = moves.filter(([, { serviceId }]) => state.get("service", serviceId));
  const problem = findNodeProblem(node, new Map(current), nodesById);
  if (isPending(node) || (isConnected && fault === undefined && problem?.severity !== "error"))
    return problem ? [{ ...problem, id: warningId }] : [];
  // Each fault has its own ID, so that an open problem cannot hide one with another remedy.
  const faultIds = hostFaultKinds.map((kind) => `${lostId}/${kind}`);
  const others = [warningId, ...faultIds, ...(isConnected ? [] : [lostId])].map((id) => ({
    undecided: id,
  }));
  if (problem === undefined) return others;
  // Every node reconnects after a leader election, and one that was drained first is down for maintenance.
  if (contact === "outage" || problem.severity !== "error" || (contact === "reconnecting" && fault))
    return [...others, { ...problem, id: warningId, isQuiet: true }];
  // A node of release 0.4.0 may have an open problem under the plain ID.
  const id = isCounted && fault ? `${lostId}/${fault.kind}` : lostId;
  return [
    ...others,
    { ...problem, id, reasons: [...problem.reasons, ...explainEffects(node, state)] },
  ];
}

/** Quiet, because the node is reported as down unless it was drained for maintenance. */
export function detectLostManager(node: Node, { nodes }: SwarmFacts): Verdicts<"manager-down"> {
  if (node.managerStatus?.reachability !== "UNREACHABLE" || hasSession(node)) return [];
  const name = nodeName(node);
  const count = nodes.filter(({ managerStatus }) => managerStatus !== undefined).length;
  const why = `a swarm with ${count} managers can lose ${Math.ceil(count / 2) - 1} and still keep its quorum`;
  const remedy = `start swarmd on it, or run 'swarmctl node demote ${formatShellLine([name])}' if it is permanently lost`;
  const found = warning("manager-down", "node", name, `Manager ${name} is unreachable`, {
    why,
    remedy,
  });
  return [{ ...found, id: `manager-down/${node.id}`, severity: "error", isQuiet: true }];
}

function hasSession(node: Node): boolean {
  return node.status.state === "READY";
}

const groupByAwaitedHost = cacheByIdentity((pending: readonly Task[]) =>
  Map.groupBy(pending.filter(isWanted), (task) => readUnfitWait(task)?.name),
);

function explainEffects(node: Node, state: SwarmState): readonly Reason[] {
  const { fault, isCounted } = judgeFitness(node);
  const listServices = (tasks: readonly Task[]): readonly string[] =>
    [...new Set(tasks.map(({ serviceAnnotations }) => serviceAnnotations.name))].sort();
  const lost = state
    .find("task", { by: "node", nodeId: node.id })
    .filter(
      ({ serviceId, status }) => !isCounted && serviceId !== "" && status.state === "RUNNING",
    );
  const mayBeAwaited = fault !== undefined || lost.flatMap(listVolumeMounts).length > 0;
  const pending = mayBeAwaited ? state.find("task", { by: "task-state", state: "PENDING" }) : [];
  const waiting = groupByAwaitedHost(pending).get(node.description?.hostname) ?? [];
  const loss = {
    why: `it had ${lost.length} ${lost.length === 1 ? "task" : "tasks"} of ${nameSome(listServices(lost))}`,
    ...advise({ kind: "list-services" }, (it) => `run ${it} to see which services lack tasks`),
  };
  const awaiting = listServices(waiting);
  const asks = awaiting.map((name) => advise({ kind: "explain", name }, (it) => it));
  const wait = {
    why: `tasks of ${nameSome(awaiting)} wait for it`,
    ...asks[0],
    remedy: `run ${nameSome(asks.map(({ remedy }) => remedy))} now, to see whether a task is about to start without its data`,
  };
  return [...(lost.length > 0 ? [loss] : []), ...(waiting.length > 0 ? [wait] : [])];
}

/** `moves` are the moves of existing services, by the key of their slot. `nodes` are the possible peers, by ID. */
export function findNodeProblem(
  node: Node,
  moves: ReadonlyMap<string, MoveRecord> = new Map(),
  nodes: ReadonlyMap<string, Node> = new Map(),
): Detection<NodeCode> | undefined {
  const { id, managerStatus, meta, spec, status } = node;
  const name = nodeName(node);
  const report = (
    code: NodeCode,
    severity: Detection["severity"],
    summary: string,
    reasons: readonly Reason[],
  ): Detection<NodeCode> => ({
    code,
    kind: "node",
    name,
    severity,
    title: `Node ${name} ${summary}`,
    reasons,
    changedAt: toMs(meta.updatedAt),
  });
  if (isPending(node)) {
    const advice = advise(
      { kind: "inspect-node", name: id },
      (it) => `check it with ${it}, then accept or reject it`,
    );
    return report("node-pending", "warning", "is waiting to join", [
      { why: "new nodes need approval", ...advice },
    ]);
  }
  const { contact } = judgeFitness(node);
  const severity = spec.availability === "DRAIN" ? "warning" : "error";
  const fault = contact === "outage" ? undefined : explainFault(node);
  const isUnreachable = managerStatus?.reachability === "UNREACHABLE";
  const causes =
    fault || (contact === "connected" && !isUnreachable)
      ? []
      : explainSilence(node, nodes.values());
  if (isUnreachable) {
    const why = "the leader cannot reach this manager, so it does not count toward the quorum";
    const remedy =
      contact === "connected"
        ? `check swarmd's log on it, and that the other managers can connect to ${managerStatus.addr}`
        : "check that swarmd is running on it, or demote it if it will not come back";
    return report(
      fault ? "node-fault" : "manager-unreachable",
      "error",
      fault?.summary ?? "is unreachable",
      [
        ...causes,
        ...listFaults(node),
        ...(contact === "connected" ? listReports(node) : []),
        { why, remedy },
      ],
    );
  }
  if (fault !== undefined)
    return report("node-fault", severity, fault.summary, [
      ...listFaults(node),
      ...listReports(node),
    ]);
  if (contact === "outage")
    return report("node-down", severity, "is not responding", explainNode(node));
  // Every node is UNKNOWN for a moment after a leader election.
  if (status.state === "UNKNOWN") return undefined;
  if (status.state !== "READY") {
    const reasons = explainReplaced(node, nodes) ?? [...causes, ...explainNode(node)];
    return report("node-down", severity, `is ${status.state.toLowerCase()}`, reasons);
  }
  const unmoved = explainUnmoved(node, moves);
  const reasons = [...listReports(node), ...explainPaths(node, nodes)];
  if (unmoved.length > 0)
    return report("drain-failed", "warning", "cannot finish its drain", [...unmoved, ...reasons]);
  return reasons.length === 0
    ? undefined
    : report("node-degraded", "warning", "needs attention", reasons);
}

/** A restore or a rejoin gives a host a new node ID. Nodes can also share a loopback address, or a NAT router's. */
function explainReplaced(
  old: Node,
  nodes: ReadonlyMap<string, Node>,
): readonly Reason[] | undefined {
  const address = dataPathAddressOf(old);
  if (/^(127\.|0\.0\.0\.0$|::1?$|$)/.test(address)) return undefined;
  const isManager = old.spec.desiredRole === "MANAGER";
  const successor = nodes
    .values()
    .filter((it) => hasSession(it) && toMs(it.meta.createdAt) > toMs(old.meta.createdAt))
    .filter((it) => isManager || it.description?.hostname === old.description?.hostname)
    .find(
      (it) => dataPathAddressOf(it) === address && privateAddressOf(it) === privateAddressOf(old),
    );
  if (successor === undefined) return undefined;
  const why = `its address ${address} now belongs to node ${successor.id}, and published ports can fail through other nodes while both are listed`;
  const demote = isManager ? `'swarmctl node demote ${old.id}', and then ` : "";
  return [
    { why, remedy: `note its labels, and run ${demote}'swarmctl node remove --force ${old.id}'` },
  ];
}

/** Most nodes falling silent together is one problem, and the leader's host is its likeliest cause. */
export function detectOutage({ nodes }: SwarmFacts): Verdicts<"outage"> {
  const silent = nodes.filter((node) => judgeFitness(node).contact === "outage");
  // The end of the wait is no recovery.
  const continues =
    nodes.some(({ status }) => status.message === outageMessages.expired) &&
    !nodes.some(({ role, status }) => role === "WORKER" && status.state === "READY");
  if (silent.length === 0) return continues ? [{ undecided: "outage" }] : [];
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader);
  const name = leader === undefined ? "the leader" : nodeName(leader);
  const why = `${nameSome(silent.map(nodeName).sort())} fell silent together, so the leader waits about three minutes before it replaces their tasks, without their local volumes`;
  const remedy = `check the network and the firewall of ${name}, and that the other hosts are up; ${adviceToKeepData}`;
  return [
    {
      code: "outage",
      id: "outage",
      objectId: leader?.id ?? "",
      kind: "node",
      name,
      severity: "error",
      title: `Most nodes have lost contact with ${name}`,
      reasons: [{ why, remedy }],
      changedAt: toMs(silent[0]?.meta.updatedAt),
    },
  ];
}

/** The tasks keep running after a failed move, so their services look healthy. */
export function explainUnmoved(
  node: Node,
  moves: ReadonlyMap<string, MoveRecord>,
): readonly Reason[] {
  if (node.spec.availability !== "DRAIN" || !readPolicy(moveVolumesPolicy, node.spec)) return [];
  return [...moves]
    .filter(
      ([, { isDrain, phase, sourceId }]) => isDrain && phase === "failed" && sourceId === node.id,
    )
    .map(([key, { error }]) => `the volumes of ${key.replace(/\.0$/, "")} were not moved: ${error}`)
    .sort()
    .map((why) => ({ why, remedy: adviseOnFailedDrain(node) }));
}

function listReports(node: Node): readonly Reason[] {
  const { description, status } = node;
  const name = nodeName(node);
  // A fault of the network is also listed for `network doctor`.
  const repeated = networkProblemOf(description?.engine, judgeFitness(node).fault?.kind ?? "");
  const inspect = advise({ kind: "inspect-node", name }, (it) => `run ${it} for details`);
  const prune = formatAction({ kind: "prune", name });
  return [
    ...(status.message === "" || judgeFitness(node).contact !== "connected"
      ? []
      : [{ why: status.message, ...inspect }]),
    ...pressuresOf(node).map((pressure) => ({
      why: `it is low on ${pressure === "disk" ? "disk space" : pressure}`,
      ...(pressure === "memory"
        ? { remedy: "move tasks to other nodes, or set memory limits" }
        : advise(
            { kind: "disk-usage", name },
            (it) =>
              `run ${it} to see what is using the disk, and '${prune}' to remove unused images`,
          )),
    })),
    ...networkProblemsOf(description?.engine)
      .filter(({ why }) => why !== repeated?.why)
      .map(({ remedy, why }) => ({ why, remedy })),
  ];
}

/** Leaves out the peers that have a problem of their own, so that one fault is reported once. */
function explainPaths(node: Node, nodes: ReadonlyMap<string, Node>): readonly Reason[] {
  const peers = [...pathFaultsOf(node.description?.engine).keys()]
    .flatMap((id) => nodes.get(id) ?? [])
    .filter((peer) => judgeFitness(peer).placement === "open")
    .filter((peer) => node.id < peer.id || !pathFaultsOf(peer.description?.engine).has(node.id));
  if (peers.length === 0) return [];
  const why = `overlay packets are lost between it and ${nameSome(peers.map(nodeName).sort())}`;
  return [
    {
      why,
      ...advise({ kind: "check-network" }, (it) => `run ${it} to see which port or MTU to fix`),
    },
  ];
}
