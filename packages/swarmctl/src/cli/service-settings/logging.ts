import type { Driver } from "@swarmkit/proto/types";
import { usageError } from "../../base/errors.ts";
import { logDriverDetails } from "../../format/inspect-container.ts";
import { changeTask } from "../../operations/service/change-spec.ts";
import { textFlag } from "../flags/flag-records.ts";
import { keyValueFlag } from "../flags/key-value-flag.ts";
import { type Setting, spell, type Topic } from "./setting.ts";
import { valueSetting } from "./value-setting.ts";

const driver: Setting = valueSetting({
  field: "task.logDriver.name",
  spellings: spell("logDriver", textFlag("driver", "log driver (default: the node's driver)")),
  shown: {
    place: "task",
    toDetails: ({ spec }, depth) => logDriverDetails("LogDriver", spec.task.logDriver, depth),
  },
  write: (spec, name) => changeTask(spec, { logDriver: { name, options: {} } }),
});

const options: Setting = valueSetting<Driver["options"]>({
  field: "task.logDriver.options",
  spellings: spell("logOpt", keyValueFlag("log driver options: a=1,b=2")),
  write: (spec, all) => {
    const { logDriver } = spec.task;
    if (logDriver !== undefined)
      return changeTask(spec, { logDriver: { ...logDriver, options: all } });
    const why = "the service has no log driver";
    throw usageError("--log-opt cannot be used", why, "set one with --log-driver");
  },
});

export const loggingTopic: Topic = { heading: "Logging:", settings: [driver, options] };
