import type { Node } from "@swarmkit/proto/types";
import { type MoveRecord, pressuresOf } from "../local-data/index.ts";
import { networkProblemsOf } from "../overlay/index.ts";
import { formatShellLine } from "../parse/index.ts";
import { moveVolumesPolicy, readPolicy } from "../policies/index.ts";
import { nodeName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import { adviseOnFailedDrain } from "./explain-data.ts";
import { explainEngine, isEngineDown } from "./explain-engine.ts";
import type { Reason } from "./explain-placement.ts";
import { explainNode } from "./explain-task.ts";
import { isPending } from "./membership.ts";
import type { Problem } from "./problem.ts";

/** `moves` are the moves of existing services, by the key of their slot. */
export function findNodeProblem(
  node: Node,
  moves: ReadonlyMap<string, MoveRecord> = new Map(),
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
  if (managerStatus?.reachability === "UNREACHABLE") {
    const why = "the leader cannot reach this manager, so it does not count toward the quorum";
    const remedy = "check that swarmd is running on it, or demote it if it will not come back";
    return report("error", "is unreachable", [{ why, remedy }]);
  }
  // Every node is UNKNOWN for a moment after a leader election.
  if (status.state === "UNKNOWN") return undefined;
  const severity = spec.availability === "DRAIN" ? "warning" : "error";
  if (status.state !== "READY") {
    return report(severity, `is ${status.state.toLowerCase()}`, explainNode(node));
  }
  if (isEngineDown(node))
    return report(severity, "cannot reach Docker Engine", [explainEngine(node)]);
  const [unmoved, reasons] = [explainUnmoved(node, moves), listReports(node)];
  if (unmoved.length > 0)
    return report("warning", "cannot finish its drain", [...unmoved, ...reasons]);
  return reasons.length === 0 ? undefined : report("warning", "needs attention", reasons);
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
  const inspect = `run 'swarmctl node inspect ${name}' for details`;
  return [
    ...(status.message === "" ? [] : [{ why: status.message, remedy: inspect }]),
    ...pressuresOf(node).map((pressure) => ({
      why: `it is low on ${pressure === "disk" ? "disk space" : pressure}`,
      remedy:
        pressure === "memory"
          ? "move tasks to other nodes, or set memory limits"
          : `run 'swarmctl node df ${name}' to see what is using the disk`,
    })),
    ...networkProblemsOf(description?.engine).map(({ remedy, why }) => ({ why, remedy })),
  ];
}
