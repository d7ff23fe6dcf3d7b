// What a task needs, which the scheduler counts, and what it may use, which its node sees to.
import type { ContainerSpecUlimit, GenericResource } from "@swarmkit/proto/types";
import { accept, type Parsed, parseBytes, parseCpus, parseUlimit } from "@swarmkit/spec/words";
import { everyComma } from "../../../args/commas.ts";
import { parseGenericResources } from "../../../args/generic-resources.ts";
import { parseNumberWithin, parseWholeNumber } from "../../../args/whole-number.ts";
import { usageError } from "../../../errors.ts";
import { detail } from "../../../format/details.ts";
import { formatBytes, formatCpus, formatGenericResource } from "../../../format/quantity.ts";
import { each, value } from "./flags.ts";
import { type FindItems, type ListSpelling, listSetting } from "./list-setting.ts";
import {
  asGiven,
  byName,
  changing,
  giving,
  type ListWords,
  replacing,
  wholeListGroup,
} from "./list-words.ts";
import { containerPart, limitsPart, reservationsPart, resourcesPart } from "./parts.ts";
import { type Setting, spell, type Topic } from "./setting.ts";
import { partSetting } from "./value-setting.ts";

const unlessZero =
  (format: (amount: number) => string) =>
  (amount: number): string =>
    amount === 0 ? "" : format(amount);

const limitCpu: Setting = partSetting(limitsPart, "nanoCpus", {
  label: "CPU",
  isCommon: true,
  format: unlessZero(formatCpus),
  spellings: spell("limitCpu", value("cpus", "most CPUs, for example 0.5", parseCpus), {
    also: "cpuLimit",
  }),
});

const limitMemory: Setting = partSetting(limitsPart, "memoryBytes", {
  label: "Memory",
  isCommon: true,
  format: unlessZero(formatBytes),
  spellings: spell("limitMemory", value("size", "most memory, for example 512m", parseBytes), {
    also: "memoryLimit",
  }),
});

const reserveCpu: Setting = partSetting(reservationsPart, "nanoCpus", {
  label: "CPU",
  format: unlessZero(formatCpus),
  spellings: spell("reserveCpu", value("cpus", "CPUs set aside, for example 0.5", parseCpus), {
    also: "cpuReservation",
  }),
});

const reserveMemory: Setting = partSetting(reservationsPart, "memoryBytes", {
  label: "Memory",
  format: unlessZero(formatBytes),
  spellings: spell(
    "reserveMemory",
    value("size", "memory set aside, for example 512m", parseBytes),
    {
      also: "memoryReservation",
    },
  ),
});

/** Limits that the protocol keeps with the container. */
const containerLimits = { ...containerPart, place: "limits" } as const;

const limitPids: Setting = partSetting(containerLimits, "pidsLimit", {
  label: "Processes",
  spellings: spell("limitPids", value("count", "most processes (0 = no limit)", parseWholeNumber)),
});

const oomScoreAdj: Setting = partSetting(containerPart, "oomScoreAdj", {
  label: "OOM Score",
  spellings: spell(
    "oomScoreAdj",
    value(
      "number",
      "who is killed first when memory runs out, from -1000 (never) to 1000",
      parseNumberWithin(-1000, 1000),
    ),
  ),
});

const plainSwap: Setting = partSetting(resourcesPart, "swapBytes", {
  label: "Swap",
  format: ({ value: bytes }) => (bytes === -1 ? "unlimited" : formatBytes(bytes)),
  spellings: spell(
    "memorySwap",
    value("size", "most swap (-1 = no limit)", (text) =>
      wrap(text === "-1" ? accept(-1) : parseBytes(text)),
    ),
  ),
});

/** Engines count the two together, and refuse one without the other when the task is about to start. */
const swap: Setting = {
  ...plainSwap,
  findChange: async (...given) => {
    const change = await plainSwap.findChange(...given);
    return (
      change &&
      ((spec) => {
        if ((limitsPart.read(spec)?.memoryBytes ?? 0) > 0) return change(spec);
        const why = "the service has no limit for its memory";
        throw usageError("--memory-swap cannot be used", why, "add --limit-memory");
      })
    );
  },
};

const swappiness: Setting = partSetting(resourcesPart, "memorySwappiness", {
  label: "Swappiness",
  format: ({ value: share }) => String(share),
  spellings: spell(
    "memorySwappiness",
    value("number", "how early to swap, from 0 to 100", (text) =>
      wrap(parseNumberWithin(0, 100)(text)),
    ),
  ),
});

/** 0 differs from nothing here, and the protocol has such numbers in a message of their own. */
function wrap(parsed: Parsed<number>): Parsed<{ readonly value: number }> {
  return parsed.ok ? accept({ value: parsed.value }) : parsed;
}

const genericWords: ListWords<GenericResource, GenericResource> = {
  ...{ name: "genericResource", noun: "resources of the nodes' own kinds" },
  ...{ placeholder: "kind=count", removalPlaceholder: "kind" },
  parse: (items) => {
    const parsed = each(parseGenericResources)(items);
    return parsed.ok ? accept(parsed.value.flat()) : parsed;
  },
  find: asGiven,
  parseRemoval: byName(kindOf),
};

/** SwarmKit has them all in one value. */
const genericList: Omit<ListSpelling<GenericResource> & { readonly does: "replace" }, "uses"> = {
  ...{ key: "genericResources", does: "replace", isSwarmkits: true },
  flag: value<FindItems<GenericResource>>(
    "kind=count",
    "all of the nodes' kinds: gpu=3,fpga=1",
    (text) => {
      const parsed = parseGenericResources(text);
      return parsed.ok ? accept(async () => parsed.value) : parsed;
    },
  ),
};

const generic: Setting = listSetting<GenericResource>({
  field: "task.resources.reservations.generic",
  spellings: [
    giving(genericWords, { summary: "of the nodes' own kinds, as gpu=3" }),
    { ...genericList, uses: ["create"] },
    { ...genericList, uses: ["update"], flag: { ...genericList.flag, group: wholeListGroup } },
    ...changing(genericWords),
  ],
  shown: {
    place: "reservations",
    toDetails: ({ spec }, depth) =>
      (spec.task.resources?.reservations?.generic ?? []).flatMap((resource) =>
        detail(depth, ...formatGenericResource(resource)),
      ),
  },
  replaces: (added, old) => kindOf(added) === kindOf(old),
  read: (spec) => reservationsPart.read(spec)?.generic ?? [],
  write: (spec, all) => reservationsPart.change(spec, { generic: all }),
});

function kindOf({ discreteResourceSpec, namedResourceSpec }: GenericResource): string {
  return (discreteResourceSpec ?? namedResourceSpec)?.kind ?? "";
}

const ulimitWords: ListWords<ContainerSpecUlimit, ContainerSpecUlimit> = {
  ...{ name: "ulimit", noun: "limits of processes" },
  ...{ placeholder: "limit", removalPlaceholder: "name" },
  parse: each(parseUlimit),
  find: asGiven,
  parseRemoval: byName(({ name }) => name),
};

const ulimits: Setting = listSetting<ContainerSpecUlimit>({
  field: "task.container.ulimits",
  spellings: [
    giving(ulimitWords, { summary: "limit of processes, NAME=SOFT[:HARD]", commas: everyComma }),
    replacing(ulimitWords, { summary: "all limits of processes", commas: everyComma }),
    ...changing(ulimitWords),
  ],
  shown: {
    place: "limits",
    toDetails: ({ spec }, depth) =>
      (spec.task.container?.ulimits ?? []).flatMap(({ name, soft, hard }) =>
        detail(depth, name, soft === hard ? String(soft) : `${soft}:${hard}`),
      ),
  },
  replaces: (added, old) => added.name === old.name,
  read: ({ task }) => task.container?.ulimits ?? [],
  write: (spec, all) => containerPart.change(spec, { ulimits: all }),
});

export const resourcesTopic: Topic = {
  heading: "Resources:",
  settings: [
    ...[limitCpu, limitMemory, limitPids, ulimits, reserveCpu, reserveMemory, generic],
    ...[swap, swappiness, oomScoreAdj],
  ],
};
