// Masks the excerpt of a task's log that a client prints with a failure. The leader does this, because a node discards
// the secrets when the task ends, and a client cannot read them.
import type { MaskOutputRequest, MaskOutputResponse, Task } from "@swarmkit/proto/types";
import { expandContainer } from "../container/expand-container.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { maskTaskOutput } from "../model/masking/task-text.ts";
import { taskReferences } from "../model/task-references.ts";
import { findStoredSecrets } from "../records/stored-secrets.ts";
import type { ReadView } from "../store/types.ts";
import { getById } from "./find-objects.ts";

export function maskOutput(
  { taskId, text }: MaskOutputRequest,
  view: ReadView,
): Outcome<MaskOutputResponse> {
  const found = getById(view, "task", taskId);
  if (!found.ok) return found;
  const task = found.value;
  for (const { secretId, secretName } of taskReferences(task).secrets) {
    const spec = view.get("secret", secretId)?.spec;
    if (spec === undefined || spec.driver !== undefined) {
      const why = `the managers do not store the data of secret ${secretName}`;
      return refuse("failed-precondition", `cannot mask the output of task ${taskId}: ${why}`);
    }
  }
  return succeed({ text: maskTaskOutput(text, expand(task, view), findStoredSecrets(task, view)) });
}

function expand(task: Task, view: ReadView): Task {
  const { container } = task.spec;
  const node = view.get("node", task.nodeId)?.description ?? { hostname: "" };
  const expanded = container && expandContainer(task, container, node);
  return expanded?.ok ? { ...task, spec: { ...task.spec, container: expanded.value } } : task;
}
