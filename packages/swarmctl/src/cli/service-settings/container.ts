// Container settings: command, user and privileges.
import type { ContainerSpecIsolation } from "@swarmkit/proto/types";
import { formatDuration, parseShellWords } from "@swarmkit/spec/parse";
import { afterProgram, betweenWords } from "../../base/parse/commas.ts";
import { parseText, parseTexts } from "../../base/parse/text.ts";
import { detail } from "../../format/details.ts";
import { formatCommand, formatList } from "../../format/inspect-container.ts";
import type { ListFlag } from "../../operations/command/define-command.ts";
import { choiceFlag } from "../flags/choice-flag.ts";
import { durationFlag, list, toggle, value } from "../flags/flag-records.ts";
import { capabilities } from "./capabilities.ts";
import { env, envFile } from "./environment.ts";
import { image, noResolveImage, withRegistryAuth } from "./image.ts";
import { mapSetting } from "./map-setting.ts";
import { containerPart } from "./parts.ts";
import { type Setting, spell, spellSwarmkits, type Topic } from "./setting.ts";
import { textListSetting } from "./text-list-setting.ts";
import { partSetting, valueSetting } from "./value-setting.ts";

const command: Setting = partSetting(containerPart, "command", {
  label: "Command",
  format: formatCommand,
  spellings: [
    ...spell("entrypoint", value("command", "override the image's entrypoint", parseShellWords)),
    spellSwarmkits("command", {
      ...list("word", "like --entrypoint, but comma-separated: sh,-c", parseTexts),
      commas: afterProgram,
    }),
  ],
});

const argsFlag: ListFlag<readonly string[]> = {
  ...list("word", "command arguments, separated by commas, not spaces", parseTexts),
  commas: betweenWords,
};

const plainArgs: Setting = partSetting(containerPart, "args", {
  label: "Args",
  format: formatList,
  spellings: [
    ...spell("args", argsFlag, { uses: ["update"] }),
    // On create, Docker takes the arguments after the image.
    spellSwarmkits("args", argsFlag, ["create"]),
  ],
});

/** Docker splits --args at spaces. swarmctl does not, because existing scripts pass whole shell commands in it. */
const args: Setting = {
  ...plainArgs,
  findChange: async (context, values, before) => {
    const words = values["args"] as readonly string[] | undefined;
    const line = words?.length === 1 ? words[0] : undefined;
    const program = before?.task.container?.command ?? [];
    const isForShell = values["command"] !== undefined || program.at(-1)?.startsWith("-") === true;
    const isDoubtful = line !== undefined && /\s/.test(line) && !isForShell;
    if (before !== undefined && isDoubtful && values["quiet"] !== true) {
      context.report({
        kind: "note",
        text: "--args is passed as one argument, including its spaces; separate multiple arguments with commas: --args sleep,10",
      });
    }
    return await plainArgs.findChange(context, values, before);
  },
};

const hostname: Setting = partSetting(containerPart, "hostname", {
  label: "Hostname",
  spellings: spell("hostname", value("hostname", "container hostname", parseText)),
});

const user: Setting = partSetting(containerPart, "user", {
  label: "User",
  spellings: spell("user", {
    ...value("user[:group]", "user to run the command as", parseText),
    short: "u",
  }),
});

const groups: Setting = textListSetting(containerPart, "groups", {
  name: "group",
  noun: "supplementary groups",
  label: "Groups",
  placeholder: "group",
  summary: "supplementary group for the user",
  parse: parseTexts,
});

const workdir: Setting = partSetting(containerPart, "dir", {
  label: "Directory",
  spellings: spell("workdir", {
    ...value("path", "working directory", parseText),
    short: "w",
  }),
});

const tty: Setting = partSetting(containerPart, "tty", {
  label: "TTY",
  spellings: spell<boolean>("tty", toggle("allocate a pseudo-TTY", "t")),
});

const openStdin: Setting = partSetting(containerPart, "openStdin", {
  label: "Open Stdin",
  spellings: [spellSwarmkits<boolean>("openStdin", toggle("keep standard input open"))],
});

const init: Setting = valueSetting<boolean>({
  field: "task.container.init",
  spellings: spell<boolean>("init", toggle("run an init process that reaps zombie processes")),
  shown: {
    place: "container",
    toDetails: ({ spec }, depth) =>
      detail(depth, "Init", String(spec.task.container?.init?.value ?? "")),
  },
  write: (spec, isOn) => containerPart.change(spec, { init: { value: isOn } }),
});

const readOnly: Setting = partSetting(containerPart, "readOnly", {
  label: "Read-only Root",
  spellings: spell<boolean>("readOnly", toggle("mount the container's root filesystem read-only")),
});

const stopSignal: Setting = partSetting(containerPart, "stopSignal", {
  label: "Stop Signal",
  spellings: spell("stopSignal", value("signal", "signal that stops the container", parseText)),
});

const stopGracePeriod: Setting = partSetting(containerPart, "stopGracePeriod", {
  label: "Stop Grace Period",
  format: formatDuration,
  spellings: spell(
    "stopGracePeriod",
    durationFlag("time to wait before killing the container (default 10s)"),
  ),
});

const containerLabels: Setting = mapSetting({
  name: "containerLabel",
  noun: "container labels",
  field: "task.container.labels",
  given: { summary: "container label" },
  place: "container",
  label: "Labels",
  read: ({ task }) => task.container?.labels ?? {},
  write: (spec, labels) => containerPart.change(spec, { labels }),
});

const sysctls: Setting = mapSetting({
  name: "sysctl",
  noun: "sysctls",
  field: "task.container.sysctls",
  given: { summary: "kernel parameter (sysctl) for the container" },
  place: "container",
  label: "Sysctls",
  read: ({ task }) => task.container?.sysctls ?? {},
  write: (spec, all) => containerPart.change(spec, { sysctls: all }),
});

const isolation: Setting = partSetting(containerPart, "isolation", {
  label: "Isolation",
  format: (kind) =>
    kind === "ISOLATION_DEFAULT" ? "" : kind.replace("ISOLATION_", "").toLowerCase(),
  spellings: spell(
    "isolation",
    choiceFlag<ContainerSpecIsolation>("container isolation on Windows", {
      default: "ISOLATION_DEFAULT",
      process: "ISOLATION_PROCESS",
      hyperv: "ISOLATION_HYPERV",
    }),
  ),
});

export const containerTopic: Topic = {
  heading: "Container:",
  settings: [
    image,
    noResolveImage,
    withRegistryAuth,
    command,
    args,
    envFile,
    env,
    hostname,
    user,
    groups,
    workdir,
    tty,
    openStdin,
    init,
    readOnly,
    stopSignal,
    stopGracePeriod,
    capabilities,
    containerLabels,
    sysctls,
    isolation,
  ],
};
