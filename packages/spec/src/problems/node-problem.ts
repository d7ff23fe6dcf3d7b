import type { Node } from "@swarmkit/proto/types";
import { pressuresOf } from "../local-data/index.ts";
import { networkProblemsOf } from "../overlay/index.ts";
import { formatShellLine } from "../parse/index.ts";
import { nodeName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import { explainEngine, isEngineDown } from "./explain-engine.ts";
import type { Reason } from "./explain-placement.ts";
import { explainNode } from "./explain-task.ts";
import { isPending } from "./membership.ts";
import type { Problem } from "./problem.ts";

export function findNodeProblem(node: Node): Problem | undefined {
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
  const reasons = listReports(node);
  return reasons.length === 0 ? undefined : report("warning", "needs attention", reasons);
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
