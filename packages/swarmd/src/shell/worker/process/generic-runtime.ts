// Generic tasks, which are neither containers nor attachments. SwarmKit passes them to nodes unchanged. Here, each kind
// is run by a host program that is found by name, like a git subcommand.
import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { filesDirectory } from "../executor/memory-files.ts";
import type { TaskFile } from "../executor/port.ts";

/** The path of the task's payload, relative to its files directory. */
const payloadPath = "/payload";

/** Converts a generic task to one that runs the command `swarmkit-runtime-KIND`. */
export function toCommandTask(task: Task): Task {
  const { generic } = task.spec;
  if (generic === undefined) return task;
  const container = getCodec("ContainerSpec").create({
    command: [`swarmkit-runtime-${generic.kind.toLowerCase()}`],
    env: [
      `SWARMKIT_PAYLOAD=${filesDirectory(task)}${payloadPath}`,
      `SWARMKIT_PAYLOAD_TYPE=${generic.payload?.typeUrl ?? ""}`,
    ],
  });
  return { ...task, spec: { ...task.spec, container } };
}

/** Returns the payload as a file that only the task's user can read, because it may be sensitive. */
export function payloadFiles({ spec }: Task): readonly TaskFile[] {
  const { payload } = spec.generic ?? {};
  if (payload === undefined) return [];
  return [{ path: payloadPath, data: payload.value, mode: 0o400, uid: 0, gid: 0 }];
}
