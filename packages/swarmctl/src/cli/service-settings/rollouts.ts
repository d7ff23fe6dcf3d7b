// Settings for rolling updates and rollbacks.
import type { ServiceSpec, UpdateConfig, UpdateConfigFailureAction } from "@swarmkit/proto/types";
import { formatDuration } from "@swarmkit/spec/parse";
import { listOmitted, listUnstated, withUnstated } from "@swarmkit/spec/update-rules";
import { parseShare } from "../../base/parse/share.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { ValueFlag } from "../../operations/command/define-command.ts";
import { choiceFlag } from "../flags/choice-flag.ts";
import { countFlag, durationFlag, value } from "../flags/flag-records.ts";
import { rollbackPart, updatePart } from "./parts.ts";
import { type Setting, spell, type Topic, type Values } from "./setting.ts";
import { type Part, partSetting } from "./value-setting.ts";

const orders = { "stop-first": "STOP_FIRST", "start-first": "START_FIRST" } as const;

/** The parts that differ between the update flags and the rollback flags. */
interface Words {
  /** Prefix of the flag names. */
  readonly prefix: "update" | "rollback";
  readonly part: Part<UpdateConfig>;
  readonly parallelism: string;
  readonly delay: string;
  readonly failureAction: ValueFlag<UpdateConfigFailureAction>;
  readonly order: string;
  readonly monitor: string;
  readonly maxFailureRatio: string;
}

function rolloutSettings(words: Words): readonly Setting[] {
  const { part, prefix } = words;
  return [
    partSetting(part, "parallelism", {
      label: "Parallelism",
      format: (count) => (count === 0 ? "all at once" : String(count)),
      spellings: spell(`${prefix}Parallelism`, countFlag(words.parallelism)),
    }),
    partSetting(part, "delay", {
      label: "Delay",
      format: formatDuration,
      spellings: spell(`${prefix}Delay`, durationFlag(words.delay)),
    }),
    partSetting(part, "failureAction", {
      label: "On Failure",
      format: (action) => action.toLowerCase(),
      spellings: spell(`${prefix}FailureAction`, words.failureAction, {
        also: `${prefix}OnFailure`,
      }),
    }),
    partSetting(part, "order", {
      label: "Order",
      format: (order) => order.toLowerCase().replace("_", "-"),
      spellings: spell(`${prefix}Order`, choiceFlag(words.order, orders)),
    }),
    partSetting(part, "monitor", {
      label: "Monitor",
      format: formatDuration,
      spellings: spell(`${prefix}Monitor`, durationFlag(words.monitor)),
    }),
    partSetting(part, "maxFailureRatio", {
      label: "Max Failure Ratio",
      // The protocol uses a 32-bit float, so 0.1 would print as 0.10000000149011612.
      format: (share) => String(Number(share.toPrecision(6))),
      spellings: spell(
        `${prefix}MaxFailureRatio`,
        value("ratio", words.maxFailureRatio, parseShare),
      ),
    }),
  ];
}

export const rolloutTopic: Topic = {
  heading: "Updates and rollbacks:",
  settings: [
    ...rolloutSettings({
      prefix: "update",
      part: updatePart,
      parallelism: "tasks to update at a time (default 1, 0 = all)",
      delay: "delay between batches of an update (default 0s)",
      failureAction: choiceFlag("action when an update fails", {
        pause: "PAUSE",
        continue: "CONTINUE",
        rollback: "ROLLBACK",
      }),
      order: "update order",
      monitor: "time to monitor each updated task for failure (default 5s)",
      maxFailureRatio: "fraction of tasks that may fail in an update (default 0)",
    }),
    ...rolloutSettings({
      prefix: "rollback",
      part: rollbackPart,
      parallelism: "tasks to roll back at a time (default 1, 0 = all)",
      delay: "delay between batches of a rollback (default 0s)",
      failureAction: choiceFlag("action when a rollback fails", {
        pause: "PAUSE",
        continue: "CONTINUE",
      }),
      order: "rollback order",
      monitor: "time to monitor each rolled-back task for failure (default 5s)",
      maxFailureRatio: "fraction of tasks that may fail in a rollback (default 0)",
    }),
  ],
};

/** One flag creates a whole config. Returns a function that marks the settings that no flag has stated so far. */
export async function findUnstatedChange(
  context: CommandContext,
  values: Values,
): Promise<(before: ServiceSpec, after: ServiceSpec) => ServiceSpec> {
  const spellings = rolloutTopic.settings.flatMap((it) => it.spellings);
  if (spellings.every(({ key }) => values[key] === undefined)) return (_, after) => after;
  const { clusters } = await context.client.call("ListClusters", {});
  const failureAction = values["updateFailureAction"] ?? values["updateOnFailure"];
  const omitted = listOmitted(
    { failureAction, order: values["updateOrder"] },
    { order: values["rollbackOrder"] },
  );
  return (before, after) => {
    const unstated = listUnstated(before).filter((it) => omitted.includes(it));
    return withUnstated(after, unstated, clusters[0]?.spec);
  };
}
