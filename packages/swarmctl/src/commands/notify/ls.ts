import type { ReceiverStatus } from "@swarmkit/proto/types";
import { formatDuration } from "@swarmkit/spec/parse";
import { type FilterKeys, filterObjects, prefixKey } from "../../cli/filters/filter-key.ts";
import { type ListFlags, listFlags, writeList } from "../../cli/print/output-flags.ts";
import type { Table } from "../../format/table.ts";
import { formatAgo } from "../../format/time.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { withOwnRemedy } from "../user/own-remedy.ts";

const keys: FilterKeys<ReceiverStatus> = { name: prefixKey(({ name }) => name) };

export const notifyLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List receivers and the state of their deliveries",
  flags: listFlags(keys),
  async run(context, { flags }) {
    const listed = await context.client
      .call("ListReceivers", {})
      .catch(withOwnRemedy("notify ls", "notifications"));
    const objects = filterObjects(keys, flags.filter, listed.receivers);
    await writeList(context, flags, { objects, makeTable: () => toTable(objects, context.nowMs) });
  },
});

function toTable(receivers: readonly ReceiverStatus[], nowMs: number): Table {
  return {
    columns: [
      "Name",
      "Format",
      "Timing",
      "State",
      "Since",
      "Open",
      "Queued",
      "Dropped",
      "Creator",
      "Error",
    ],
    extra: "Creator",
    rows: receivers.map(({ delay, interval, ...receiver }) => [
      receiver.name,
      receiver.format,
      `${interval ? "every" : "after"} ${formatDuration(interval ?? delay ?? { seconds: 0, nanos: 0 })}`,
      receiver.state,
      formatAgo(receiver.since, nowMs),
      ...[receiver.openProblems, receiver.queuedMessages, receiver.droppedMessages].map(String),
      receiver.createdBy ?? "unknown",
      receiver.error,
    ]),
  };
}
