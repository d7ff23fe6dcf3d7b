import type { NodeDescription, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import type { TemplateFields, TemplateScope } from "@swarmkit/spec/template";

/** The node fields that are available to templates. */
export type TemplateNode = Pick<NodeDescription, "hostname" | "platform">;

/** Returns SwarmKit's template fields for a task. `write` converts each value to the template's own encoding. */
export function taskScope(
  task: Task,
  node: TemplateNode,
  write: (text: string) => string = (text) => text,
): TemplateScope {
  const { serviceAnnotations, slot, nodeId } = task;
  const labels = Object.entries(serviceAnnotations.labels).map(([key, value]) => [
    write(key),
    write(value),
  ]);
  const texts = (fields: Readonly<Record<string, string>>): TemplateFields["fields"] =>
    Object.fromEntries(Object.entries(fields).map(([name, text]) => [name, write(text)]));
  const { architecture = "", os = "" } = node.platform ?? {};
  const dot = {
    fields: {
      Service: {
        fields: {
          ...texts({ ID: task.serviceId, Name: serviceAnnotations.name }),
          Labels: { entries: Object.fromEntries(labels) },
        },
      },
      Node: {
        fields: {
          ...texts({ ID: nodeId, Hostname: node.hostname }),
          Platform: { fields: texts({ Architecture: architecture, OS: os }) },
        },
      },
      Task: {
        // A global task has no slot, and is identified by its node instead.
        fields: texts({
          ID: task.id,
          Name: taskName(task),
          Slot: slot === 0 ? nodeId : String(slot),
        }),
      },
    },
  };
  return { dot };
}
