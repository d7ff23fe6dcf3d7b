// A node keeps a task running, whatever the reason for the stop, if its server cannot write the data that it has in memory,
// or has its database in no mount. Only the deletion of the task, as by `task rm`, gives that data up.

import type { Task } from "@swarmkit/proto/types";
import { isEqual, isTerminal, isWanted } from "../index.ts";
import { mountRolesPolicy } from "../policies/data-policies.ts";
import { mayHaveRun } from "../releases/downgrades.ts";
import type { SwarmState } from "../swarm-state.ts";
import { toMs } from "../text/time.ts";
import { wireTexts } from "../text/wire-texts.ts";
import { startingMessage } from "./explain-failure.ts";
import { placeOf } from "./predecessor.ts";
import type { Verdicts } from "./problem.ts";
import type { Reason } from "./reason.ts";
import type { SwarmFacts } from "./swarm-facts.ts";
import { nameTask } from "./task-phase.ts";

/** Returns why the task does not stop, to follow its name. */
export function describeRefusedStop(task: Task): string | undefined {
  const { status } = task;
  const isRefused = !isWanted(task) && status.state === "RUNNING";
  return isRefused && wireTexts.refusesStop(status.err) ? status.err : undefined;
}

export function adviseRefusedStop({ id, status }: Task): string {
  const exec = `'swarmctl task exec ${id} sh'`;
  const remove = `run 'swarmctl task rm ${id}'`;
  return wireTexts.databaseHeld.parse(status.err)
    ? `the stop cannot be canceled, and any replacement waits for it; if you need the database, dump it first, since ${exec} still reaches it; to give it up and continue, ${remove}`
    : `it stops as soon as it can save, and ${exec} still reaches it; to give up its latest keys, ${remove}`;
}

export function explainRefusedStop(task: Task): string {
  return `a task of ${task.serviceAnnotations.name} ${task.status.err}; ${adviseRefusedStop(task)}`;
}

/** Returns the directory of the database that a running task has in no mount. */
export function readUnmountedDatabase({ status: { err, state } }: Task): string | undefined {
  if (state !== "RUNNING") return undefined;
  return (wireTexts.databaseUnmounted.parse(err) ?? wireTexts.databaseHeld.parse(err))?.[0];
}

export function explainUnmountedDatabase(task: Task): Reason | undefined {
  const path = readUnmountedDatabase(task);
  if (path === undefined) return undefined;
  return {
    why: `it ${task.status.err}`,
    remedy: `mount a volume at ${path}, or set the server's data directory to a mount; then dump the database if you need it, and discard it with 'swarmctl task rm ${task.id}'; after that or a crash, look for an old copy with 'swarmctl volume ls --old'; if the database is disposable, add ${path}=scratch to the label ${mountRolesPolicy.label} instead`,
  };
}

/**
 * An earlier task with the same image and mounts had its database in no mount too. Only the node knows whether it has kept a
 * copy.
 */
function explainLostDatabase(task: Task, state: SwarmState): Reason | undefined {
  const toLayout = ({ spec: { container } }: Task) => [container?.image, container?.mounts];
  const [previous] = state
    .find("task", { by: "service", serviceId: task.serviceId })
    .filter((it) => placeOf(it) === placeOf(task) && isTerminal(it.status.state) && mayHaveRun(it))
    .filter((it) => it.status.message !== startingMessage)
    .filter((it) => isEqual(toLayout(it), toLayout(task)))
    .sort((left, right) => toMs(right.meta.createdAt) - toMs(left.meta.createdAt));
  if (previous === undefined) return undefined;
  const copyOf = `${task.serviceAnnotations.name}:${readUnmountedDatabase(task)}`;
  return {
    why: `it replaces task ${previous.id}, whose database was in that task's container`,
    remedy: `look for the old copy of ${copyOf} with 'swarmctl volume ls --old'; once that directory is in a volume, put the copy back with 'swarmctl volume revert'`,
  };
}

/** Looks at all tasks, because a task that does not stop outlasts its slot and its service. */
export function detectEndangeredData({
  nodesById,
  state,
}: SwarmFacts): Verdicts<"stop-refused" | "database-unmounted"> {
  return state.find("task", { by: "running-error" }).flatMap((task) => {
    const node = nodesById.get(task.nodeId);
    if (node === undefined || node.status.state === "DOWN") return [];
    const refusal = describeRefusedStop(task);
    const reason = refusal
      ? { why: `it ${refusal}`, remedy: adviseRefusedStop(task) }
      : explainUnmountedDatabase(task);
    if (reason === undefined) return [];
    const loss = refusal ? undefined : explainLostDatabase(task, state);
    const danger = loss ? "has started without its previous database" : "can lose its database";
    const code = refusal ? "stop-refused" : "database-unmounted";
    return {
      code,
      id: `${code}/${task.id}`,
      kind: "service",
      name: task.serviceAnnotations.name,
      severity: "error",
      title: `Task ${nameTask(task, node)} ${refusal ? "cannot stop" : danger}`,
      reasons: loss ? [loss, reason] : [reason],
      objectId: task.serviceId,
      taskId: task.id,
    } as const;
  });
}
