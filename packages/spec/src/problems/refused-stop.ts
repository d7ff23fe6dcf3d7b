// A node keeps a task running whose server cannot write the data that it has in memory.

import type { Task } from "@swarmkit/proto/types";
import { wireTexts } from "../text/wire-texts.ts";

/** Returns why the task does not stop, to follow its name. */
export function describeRefusedStop({ desiredState, status }: Task): string | undefined {
  const isRefused = desiredState === "SHUTDOWN" && status.state === "RUNNING";
  return isRefused && wireTexts.keysUnsaved.parse(status.err) ? status.err : undefined;
}

export function adviseRefusedStop({ serviceAnnotations: { name } }: Task): string {
  return `it is replaced as soon as it can save; to give up its latest keys, run 'swarmctl service scale ${name}=0'`;
}

export function explainRefusedStop(task: Task): string {
  return `a task of ${task.serviceAnnotations.name} ${task.status.err}; ${adviseRefusedStop(task)}`;
}
