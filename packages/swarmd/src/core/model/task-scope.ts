import type { NodeDescription, Service, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import type { TemplateFields, TemplateScope } from "@swarmkit/spec/template";

/** The node fields that are available to templates. */
export type TemplateNode = Pick<NodeDescription, "hostname" | "platform">;

type Owner = Pick<Task, "serviceAnnotations" | "serviceId" | "slot">;

/** Returns the label that makes a task's templates describe a replica of another service. */
export function formatOwner({ id, spec }: Service, slot: number): string {
  const owner: Owner = { serviceAnnotations: spec.annotations, serviceId: id, slot };
  return JSON.stringify(owner);
}

function readOwner(task: Task): Owner {
  const text = readLabel(task.annotations.labels, taskMarkers.owner);
  return text === undefined ? task : (JSON.parse(text) as Owner);
}

/** Returns SwarmKit's template fields for a task. `write` converts each value to the template's own encoding. */
export function taskScope(
  task: Task,
  node: TemplateNode,
  write: (text: string) => string = (text) => text,
): TemplateScope {
  const { nodeId } = task;
  const { serviceAnnotations, serviceId, slot } = readOwner(task);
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
          ...texts({ ID: serviceId, Name: serviceAnnotations.name }),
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
