import type { Mount } from "@swarmkit/proto/types";
import { accept } from "@swarmkit/spec/parse";
import { usageError } from "../../base/errors.ts";
import { parseClusterVolume } from "../../base/parse/cluster-volume.ts";
import { beforePairs, beforePlaces, type CommaRule } from "../../base/parse/commas.ts";
import { parseLongMount } from "../../base/parse/long-mount.ts";
import { parseBind, parseNpipe, parseVolume } from "../../base/parse/mount.ts";
import { parseTmpfsList } from "../../base/parse/tmpfs.ts";
import { isWindows } from "../../base/windows.ts";
import { mountDetails } from "../../format/inspect-container.ts";
import type { ListFlag } from "../../operations/command/define-command.ts";
import { each, list } from "../flags/flag-records.ts";
import { type FindItems, type ListSpelling, partListSetting } from "./list-setting.ts";
import { asGiven, byText, changing, giving, type ListWords } from "./list-words.ts";
import { containerPart } from "./parts.ts";
import type { Setting, Topic } from "./setting.ts";

const words: ListWords<Mount, Mount> = {
  name: "mount",
  noun: "mounts",
  placeholder: "mount",
  removalPlaceholder: "target",
  parse: each(parseLongMount),
  find: asGiven,
  parseRemoval: byText(({ target }) => target, tidyPath),
};

/** A shorthand flag for one mount type. It adds mounts, in both create and update. */
function shorter(
  key: string,
  flag: ListFlag<readonly Mount[]>,
  commas?: CommaRule,
): ListSpelling<Mount> {
  const finding: ListFlag<FindItems<Mount>> = {
    ...flag,
    ...(commas !== undefined && { commas }),
    parse: (items, given) => {
      const mounts = flag.parse(items, given);
      return mounts.ok ? accept(async () => mounts.value, mounts.note) : mounts;
    },
  };
  return { key, uses: ["create", "update"], does: "add", isSwarmkits: true, flag: finding };
}

const mounts: Setting = partListSetting(containerPart, "mounts", {
  isCommon: true,
  spellings: [
    shorter(
      "bind",
      list("source:target", "bind mount a host directory", each(parseBind)),
      beforePairs,
    ),
    shorter(
      "volume",
      list(
        "[name:]target",
        "mount a node-local volume; only --protect-data keeps an anonymous one",
        each(parseVolume),
      ),
      beforePlaces,
    ),
    shorter(
      "clusterVolume",
      list(
        "volume:target",
        "mount a cluster volume, or a volume group as group:NAME:PATH",
        each(parseClusterVolume),
      ),
    ),
    shorter("tmpfs", list("target", "mount a tmpfs", parseTmpfsList)),
    shorter(
      "npipe",
      list("source:target", "mount a Windows named pipe", each(parseNpipe)),
      beforePairs,
    ),
    giving(words, { summary: "attach a mount: type=volume,source=data,target=/data" }),
    ...changing(words),
  ],
  place: "task",
  toDetails: mountDetails,
  check: (added) => {
    if (isWindows) added.forEach(refuseLocalBind);
    const targets = added.map(({ target }) => tidyPath(target));
    const twice = targets.find((target, index) => targets.indexOf(target) !== index);
    if (twice === undefined) return;
    const why = "two mounts cannot share a target";
    throw usageError(`${twice} is mounted twice`, why, "omit one of them");
  },
  replaces: (added, old) => tidyPath(added.target) === tidyPath(old.target),
});

/** A mount whose target is a Windows path too is meant for a Docker node that runs Windows. */
function refuseLocalBind({ type, source, target }: Mount): void {
  if (type !== "BIND" || !/^(?:[a-z]:|\\)/i.test(source) || !target.startsWith("/")) return;
  const why = "Linux nodes do not have this Windows path";
  throw usageError(`cannot mount ${source}`, why, "use a volume or an absolute Linux path");
}

function tidyPath(path: string): string {
  return path.length > 1 ? path.replace(/\/+$/, "") : path;
}

export const storageTopic: Topic = { heading: "Storage:", settings: [mounts] };
