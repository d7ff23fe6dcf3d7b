import { accept, formatDuration, parseDuration } from "@swarmkit/spec/words";
import { parseWholeNumber } from "../args/whole-number.ts";
import { formatList } from "../format/inspect-container.ts";
import { toggle, value } from "./flags.ts";
import { containerPart, healthPart } from "./parts.ts";
import { type Setting, spell, type Topic } from "./setting.ts";
import { partSetting, valueSetting } from "./value-setting.ts";

const test: Setting = partSetting(healthPart, "test", {
  label: "Test",
  format: formatList,
  spellings: spell(
    "healthCmd",
    // An empty command selects the image's own health check.
    value("command", "shell command that checks the container's health", (text) =>
      accept<readonly string[]>(text === "" ? [] : ["CMD-SHELL", text]),
    ),
  ),
});

const interval: Setting = partSetting(healthPart, "interval", {
  label: "Interval",
  format: formatDuration,
  spellings: spell(
    "healthInterval",
    value("duration", "time between checks (default 30s)", parseDuration),
  ),
});

const timeout: Setting = partSetting(healthPart, "timeout", {
  label: "Timeout",
  format: formatDuration,
  spellings: spell(
    "healthTimeout",
    value("duration", "timeout of each check (default 30s)", parseDuration),
  ),
});

const retries: Setting = partSetting(healthPart, "retries", {
  label: "Retries",
  spellings: spell(
    "healthRetries",
    value("count", "consecutive failures before a task is unhealthy (default 3)", parseWholeNumber),
  ),
});

const startPeriod: Setting = partSetting(healthPart, "startPeriod", {
  label: "Start Period",
  format: formatDuration,
  spellings: spell(
    "healthStartPeriod",
    value("duration", "startup period during which failures are ignored", parseDuration),
  ),
});

const startInterval: Setting = partSetting(healthPart, "startInterval", {
  label: "Start Interval",
  format: formatDuration,
  spellings: spell(
    "healthStartInterval",
    value("duration", "time between checks during the start period", parseDuration),
  ),
});

const settings = [test, interval, timeout, retries, startPeriod, startInterval];

const none: Setting = valueSetting<boolean>({
  field: "task.container.healthcheck.test",
  spellings: spell<boolean>("noHealthcheck", toggle("disable the image's health check")),
  contradicts: settings.flatMap(({ spellings }) => spellings.map(({ key }) => key)),
  write: (spec, isOff) =>
    isOff ? containerPart.change(spec, { healthcheck: { test: ["NONE"], retries: 0 } }) : spec,
});

export const healthTopic: Topic = { heading: "Health checks:", settings: [...settings, none] };
