import type { DeepPartial, WatchRequest } from "@swarmkit/proto/types";
import { type Parsed, parseEach, refuse } from "@swarmkit/spec/words";
import { parseChoice } from "../args/choice.ts";
import { parseSince } from "../args/since.ts";
import { parseWholeNumber } from "../args/whole-number.ts";
import { RpcError } from "../client/rpc-error.ts";
import type { CommandContext } from "../context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  type FlagValues,
  type ListFlag,
} from "../define-command.ts";
import { CliError, usageError } from "../errors.ts";
import { actionName, formatEvent, kindOf } from "../format/events.ts";
import { formatJsonLine } from "../format/json.ts";
import { findNode, findService } from "./find-object.ts";
import { followEvents } from "./follow-events.ts";
import { loadNodeNames } from "./load-names.ts";

interface Flags {
  readonly kind: readonly Kind[];
  readonly action: readonly number[];
  readonly service: string;
  readonly node: string;
  readonly since: number;
  readonly format: "text" | "json";
}

const kinds = [
  "cluster",
  "config",
  "network",
  "node",
  "secret",
  "service",
  "task",
  "volume",
] as const;
type Kind = (typeof kinds)[number];

function words<T>(
  placeholder: string,
  summary: string,
  choices: Readonly<Record<string, T>>,
): ListFlag<readonly T[]> {
  const parse: ListFlag<readonly T[]>["parse"] = (items) => parseEach(items, parseChoice(choices));
  return { kind: "list", placeholder, summary, choices: Object.keys(choices), parse };
}

const timeRefusal = "it takes a version, not a time or duration";
const sinceRemedy =
  "give the number that 'swarmctl events --format json' shows with each event; " +
  "for what has happened to tasks, use 'swarmctl service ps SERVICE'";

/** Docker's flag of this name takes a time. */
function parseVersion(text: string): Parsed<number> {
  const version = parseWholeNumber(text);
  if (version.ok) return version;
  return refuse(parseSince(text).ok ? timeRefusal : "it is not a version", sinceRemedy);
}

/** Seconds since 1970 look like a version, until the manager says that it has no such version. */
function isUnixTime(since: number | undefined, error: unknown): boolean {
  const isUnknown = error instanceof RpcError && error.message.includes("has not heard of version");
  return isUnknown && since !== undefined && since >= 1e9;
}

const flags: FlagRecords<Flags> = {
  kind: words(
    "kind",
    `only these kinds of objects: ${kinds.join(", ")}`,
    Object.fromEntries(kinds.map((kind) => [kind, kind])),
  ),
  action: words("action", "only create, update or remove", { create: 1, update: 2, remove: 4 }),
  service: {
    kind: "value",
    placeholder: "service",
    summary: "only a service and its tasks",
    completes: "service",
    parse: (value) => ({ ok: true, value }),
  },
  node: {
    kind: "value",
    placeholder: "node",
    summary: "only a node and its tasks",
    completes: "node",
    parse: (value) => ({ ok: true, value }),
  },
  since: {
    kind: "value",
    placeholder: "version",
    summary: "begin after this version, which --format json shows with each event",
    parse: parseVersion,
  },
  format: {
    kind: "value",
    placeholder: "format",
    summary: "text, or json for one object on each line (default text)",
    choices: ["text", "json"],
    parse: parseChoice({ text: "text", json: "json" }),
  },
};

export const eventsCommand: AnyCommand = defineCommand<Flags>({
  summary: "Show changes of the swarm as they come",
  flags,
  async run(context, { flags: given }) {
    const entries = await toEntries(context, given);
    if (entries.length === 0) {
      const why = "a service and a node have tasks only";
      throw usageError("there is nothing to show", why, "leave --kind out");
    }
    const nodeNames = given.format === "json" ? new Map() : await loadNodeNames(context);
    const resumeFrom = given.since === undefined ? undefined : { index: given.since };
    try {
      for await (const { events, version } of followEvents(context, { entries, resumeFrom })) {
        for (const event of events) {
          const [kind, object] = kindOf(event.object);
          const line = { version: version?.index, action: actionName(event), kind, object };
          context.write(
            given.format === "json" ? formatJsonLine(line) : formatEvent(event, nodeNames),
          );
        }
      }
    } catch (error) {
      if (isUnixTime(given.since, error)) {
        throw usageError(`invalid value "${given.since}" for --since`, timeRefusal, sinceRemedy);
      }
      if (!(error instanceof CliError) || error.kind !== "interrupted") throw error;
      throw new CliError(error.kind, error.parts, { cause: error, isSilent: true });
    }
  },
});

type Entry = WatchRequest["entries"][number];

async function toEntries(
  context: CommandContext,
  { kind, action, service, node }: FlagValues<Flags>,
): Promise<readonly DeepPartial<Entry>[]> {
  if (service !== undefined && node !== undefined) {
    throw usageError(
      "--service and --node",
      "only one of them can be given",
      "leave one of them out",
    );
  }
  const actions = (action ?? [7]).reduce((sum, bit) => sum | bit, 0);
  const wanted = (all: readonly Kind[]): readonly Kind[] =>
    all.filter((one) => kind === undefined || kind.includes(one));
  if (service !== undefined) {
    const { id } = await findService(context, service);
    return wanted(["service", "task"]).map((one) => ({
      ...{ kind: one, action: actions },
      filters: [one === "task" ? { serviceId: id } : { id }],
    }));
  }
  if (node !== undefined) {
    const { id } = await findNode(context, node);
    return wanted(["node", "task"]).map((one) => ({
      ...{ kind: one, action: actions },
      filters: [one === "task" ? { nodeId: id } : { id }],
    }));
  }
  return wanted(kinds).map((one) => ({ kind: one, action: actions }));
}
