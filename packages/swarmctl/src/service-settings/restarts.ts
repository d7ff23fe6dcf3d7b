import type { RestartPolicyRestartCondition } from "@swarmkit/proto/types";
import { formatDuration, parseDuration } from "@swarmkit/spec/words";
import { parseChoice } from "../args/choice.ts";
import { parseWholeNumber } from "../args/whole-number.ts";
import { choiceFlag } from "../flags/choice-flag.ts";
import { value } from "./flags.ts";
import { restartPart } from "./parts.ts";
import { type Setting, spell, type Topic } from "./setting.ts";
import { partSetting } from "./value-setting.ts";

const conditions = { any: "ANY", "on-failure": "ON_FAILURE", none: "NONE" } as const;

const condition: Setting = partSetting(restartPart, "condition", {
  label: "Condition",
  format: (when) => when.toLowerCase().replace("_", "-"),
  spellings: spell("restartCondition", {
    ...choiceFlag<RestartPolicyRestartCondition>("when to restart a task", conditions),
    // Go SwarmKit's name for on-failure.
    parse: parseChoice<RestartPolicyRestartCondition>({ ...conditions, failure: "ON_FAILURE" }),
  }),
});

const delay: Setting = partSetting(restartPart, "delay", {
  label: "Delay",
  format: formatDuration,
  spellings: spell(
    "restartDelay",
    value("duration", "delay before a restart (default 5s)", parseDuration),
  ),
});

const maxAttempts: Setting = partSetting(restartPart, "maxAttempts", {
  label: "Max Attempts",
  spellings: spell(
    "restartMaxAttempts",
    value("count", "maximum number of restarts (0 = unlimited)", parseWholeNumber),
  ),
});

const window: Setting = partSetting(restartPart, "window", {
  label: "Window",
  format: formatDuration,
  spellings: spell(
    "restartWindow",
    value("duration", "time window for counting restarts", parseDuration),
  ),
});

export const restartTopic: Topic = {
  heading: "Restarts:",
  settings: [condition, delay, maxAttempts, window],
};
