// A node keeps a task running whose server cannot write the data that it has in memory, whatever the reason
// for the stop. Only the deletion of the task, as by `task rm`, gives that data up.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "../index.ts";
import { wireTexts } from "../text/wire-texts.ts";

/** Returns why the task does not stop, to follow its name. */
export function describeRefusedStop(task: Task): string | undefined {
  const { status } = task;
  const isRefused = !isWanted(task) && status.state === "RUNNING";
  return isRefused && wireTexts.keysUnsaved.parse(status.err) ? status.err : undefined;
}

export function adviseRefusedStop({ id }: Task): string {
  return `it stops as soon as it can save, and 'swarmctl task exec ${id} sh' still reaches it; to give up its latest keys, run 'swarmctl task rm ${id}'`;
}

export function explainRefusedStop(task: Task): string {
  return `a task of ${task.serviceAnnotations.name} ${task.status.err}; ${adviseRefusedStop(task)}`;
}
