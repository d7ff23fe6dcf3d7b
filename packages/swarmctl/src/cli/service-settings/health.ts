import { accept, formatDuration } from "@swarmkit/spec/parse";
import { formatList } from "../../format/inspect-container.ts";
import { countFlag, durationFlag, toggle, value } from "../flags/flag-records.ts";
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
  spellings: spell("healthInterval", durationFlag("time between checks (default 30s)")),
});

const timeout: Setting = partSetting(healthPart, "timeout", {
  label: "Timeout",
  format: formatDuration,
  spellings: spell("healthTimeout", durationFlag("timeout of each check (default 30s)")),
});

const retries: Setting = partSetting(healthPart, "retries", {
  label: "Retries",
  spellings: spell(
    "healthRetries",
    countFlag("consecutive failures before a task is unhealthy (default 3)"),
  ),
});

const startPeriod: Setting = partSetting(healthPart, "startPeriod", {
  label: "Start Period",
  format: formatDuration,
  spellings: spell(
    "healthStartPeriod",
    durationFlag("startup period during which failures are ignored"),
  ),
});

const startInterval: Setting = partSetting(healthPart, "startInterval", {
  label: "Start Interval",
  format: formatDuration,
  spellings: spell(
    "healthStartInterval",
    durationFlag("time between checks during the start period"),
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
