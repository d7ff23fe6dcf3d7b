// Judges a stack as it is now, for a deployment whose result no command has waited for.
import type { Node, Service, Task, TaskSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { fromDuration } from "../duration.ts";
import { judgeFitness } from "../fitness/judge-fitness.ts";
import { isAvailable } from "../health.ts";
import { isWanted } from "../liveness.ts";
import { nameSome } from "../parse/name-some.ts";
import { describeCurrent, type RevisionOutcome } from "../releases/revisions.ts";
import { defaultUpdateMonitorMs } from "../service-defaults.ts";
import { isJob } from "../service-mode.ts";
import { nodeName } from "../text/names.ts";

export function judgeServices(
  services: readonly Service[],
  { nodes, tasks }: { readonly nodes: readonly Node[]; readonly tasks: readonly Task[] },
): RevisionOutcome {
  const outcomes = new Set(services.map((service) => describeCurrent(service, undefined).outcome));
  const unfinished = (["failed", "paused", "held", "in progress"] as const).find((outcome) =>
    outcomes.has(outcome),
  );
  const lasting = new Set(services.filter(({ spec }) => !isJob(spec)).map(({ id }) => id));
  const isRunning = tasks.every(
    (task) => !lasting.has(task.serviceId) || !isWanted(task) || isAvailable(task.status),
  );
  // A global service has no tasks on the nodes that are down, so its version may never have run.
  const isStranded = services.some(({ spec }) => spec.global && findDownNodes(nodes, spec.task));
  return unfinished ?? (isRunning && !isStranded ? "deployed" : "in progress");
}

/** Names the nodes that the constraints allow, if all of them are down or cannot start tasks. */
export function findDownNodes(nodes: readonly Node[], spec: TaskSpec): string | undefined {
  const isDown = ({ status }: Node): boolean => status.state === "DOWN";
  const isOut = (node: Node): boolean => isDown(node) || judgeFitness(node).isDisabled;
  if (!nodes.some(isOut)) return undefined;
  const eligible = nodes.filter((one) => meetsConstraints(spec, one));
  if (eligible.length === 0 || !eligible.every(isOut)) return undefined;
  const state = eligible.every(isDown) ? "down" : eligible.some(isDown) ? "down or unfit" : "unfit";
  return `can run only on ${nameSome(eligible.map(nodeName))}, which ${eligible.length === 1 ? "is" : "are"} ${state}`;
}

export function monitorMs({ spec }: Service): number {
  const monitor = spec.update?.monitor;
  return monitor === undefined ? defaultUpdateMonitorMs : fromDuration(monitor);
}
