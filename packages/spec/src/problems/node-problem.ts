import type { Node } from "@swarmkit/proto/types";
import { judgeFitness } from "../fitness/index.ts";
import { type MoveRecord, pressuresOf } from "../local-data/index.ts";
import { networkProblemOf, networkProblemsOf, pathFaultsOf } from "../overlay/index.ts";
import { formatShellLine } from "../parse/index.ts";
import { moveVolumesPolicy, readPolicy } from "../policies/index.ts";
import { nameSome, nodeName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import { adviseOnFailedDrain } from "./explain-data.ts";
import { explainFault, listFaults } from "./explain-fitness.ts";
import { adviceToKeepData, explainNode } from "./explain-task.ts";
import { isPending } from "./membership.ts";
import type { Problem } from "./problem.ts";
import type { Reason } from "./reason.ts";

/** `moves` are the moves of existing services, by the key of their slot. `nodes` are the possible peers, by ID. */
export function findNodeProblem(
  node: Node,
  moves: ReadonlyMap<string, MoveRecord> = new Map(),
  nodes: ReadonlyMap<string, Node> = new Map(),
): Problem | undefined {
  const { id, managerStatus, meta, spec, status } = node;
  const name = nodeName(node);
  const report = (
    severity: Problem["severity"],
    summary: string,
    reasons: readonly Reason[],
  ): Problem => ({
    id,
    kind: "node",
    name,
    severity,
    title: `Node ${name} ${summary}`,
    reasons,
    taskId: "",
    changedAt: toMs(meta.updatedAt),
  });
  if (isPending(node)) {
    const remedy = `check it with 'swarmctl node inspect ${id}', then accept or reject it`;
    return report("warning", "is waiting to join", [{ why: "new nodes need approval", remedy }]);
  }
  const { contact } = judgeFitness(node);
  const severity = spec.availability === "DRAIN" ? "warning" : "error";
  const fault = contact === "outage" ? undefined : explainFault(node);
  if (managerStatus?.reachability === "UNREACHABLE") {
    const why = "the leader cannot reach this manager, so it does not count toward the quorum";
    const remedy =
      contact === "connected"
        ? `check swarmd's log on it, and that the other managers can connect to ${managerStatus.addr}`
        : "check that swarmd is running on it, or demote it if it will not come back";
    return report("error", fault?.summary ?? "is unreachable", [
      ...listFaults(node),
      { why, remedy },
    ]);
  }
  if (fault !== undefined)
    return report(severity, fault.summary, [...listFaults(node), ...listReports(node)]);
  if (contact === "outage") return report(severity, "is not responding", explainNode(node));
  // Every node is UNKNOWN for a moment after a leader election.
  if (status.state === "UNKNOWN") return undefined;
  if (status.state !== "READY") {
    return report(severity, `is ${status.state.toLowerCase()}`, explainNode(node));
  }
  const unmoved = explainUnmoved(node, moves);
  const reasons = [...listReports(node), ...explainPaths(node, nodes)];
  if (unmoved.length > 0)
    return report("warning", "cannot finish its drain", [...unmoved, ...reasons]);
  return reasons.length === 0 ? undefined : report("warning", "needs attention", reasons);
}

/** Most nodes falling silent together is one problem, and the leader's host is its likeliest cause. */
export function findOutageProblem(nodes: readonly Node[]): Problem | undefined {
  const silent = nodes.filter((node) => judgeFitness(node).contact === "outage");
  if (silent.length === 0) return undefined;
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader);
  const name = leader === undefined ? "the leader" : nodeName(leader);
  const why = `${nameSome(silent.map(nodeName).sort())} fell silent together, so the leader waits about three minutes before it replaces their tasks, without their local volumes`;
  const remedy = `check the network and the firewall of ${name}, and that the other hosts are up; ${adviceToKeepData}`;
  return {
    id: leader?.id ?? "",
    kind: "node",
    name,
    severity: "error",
    title: `Most nodes have lost contact with ${name}`,
    reasons: [{ why, remedy }],
    taskId: "",
    changedAt: toMs(silent[0]?.meta.updatedAt),
  };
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
  const name = formatShellLine([nodeName(node)]);
  // A fault of the network is also listed for `network doctor`.
  const repeated = networkProblemOf(description?.engine, judgeFitness(node).fault?.kind ?? "");
  const inspect = `run 'swarmctl node inspect ${name}' for details`;
  return [
    ...(status.message === "" || judgeFitness(node).contact !== "connected"
      ? []
      : [{ why: status.message, remedy: inspect }]),
    ...pressuresOf(node).map((pressure) => ({
      why: `it is low on ${pressure === "disk" ? "disk space" : pressure}`,
      remedy:
        pressure === "memory"
          ? "move tasks to other nodes, or set memory limits"
          : `run 'swarmctl node df ${name}' to see what is using the disk, and 'swarmctl node prune ${name}' to remove unused images`,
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
  return [{ why, remedy: "run 'swarmctl network doctor' to see which port or MTU to fix" }];
}
