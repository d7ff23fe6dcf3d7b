import type { Task } from "@swarmkit/proto/types";
import { shortenImageName } from "@swarmkit/spec";
import type { TaskTableFacts } from "../tasks/task-table.ts";
import { formatAgo } from "../time.ts";
import { formatPorts } from "./ports.ts";
import { type RowOf, type Rows, toWord } from "./row.ts";

const headings = {
  ID: "ID",
  Name: "NAME",
  Image: "IMAGE",
  Node: "NODE",
  DesiredState: "DESIRED STATE",
  CurrentState: "CURRENT STATE",
  Error: "ERROR",
  Ports: "PORTS",
} as const;

/** With `isWhole`, images include their digests. */
export function toTaskRows(
  tasks: readonly Task[],
  { serviceNames, nodeNames, nowMs }: TaskTableFacts,
  isWhole: boolean,
): Rows {
  const rows = tasks.map((task): RowOf<typeof headings> => {
    const { id, serviceId, nodeId, slot, status } = task;
    const image = task.spec.container?.image ?? "";
    return {
      values: {
        ID: id,
        // A global service has one task per node instead of slots.
        Name: `${serviceNames.get(serviceId) ?? serviceId}.${slot === 0 ? nodeId : slot}`,
        Image: isWhole ? image : shortenImageName(image),
        Node: nodeNames.get(nodeId) ?? nodeId,
        DesiredState: toWord(task.desiredState),
        CurrentState: `${toWord(status.state)} ${formatAgo(status.timestamp, nowMs)}`.trimEnd(),
        Error: status.err,
        Ports: formatPorts(status.portStatus?.ports ?? []),
      },
    };
  });
  return { headings, rows };
}
