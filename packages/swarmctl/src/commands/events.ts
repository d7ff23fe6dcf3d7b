import type { DeepPartial, WatchRequest } from "@swarmkit/proto/types";
import { certificateRecords } from "@swarmkit/spec/gateway";
import { type Parsed, parseEach, refuse } from "@swarmkit/spec/words";
import { parseChoice } from "../args/choice.ts";
import { parseSince } from "../args/since.ts";
import { parseWholeNumber } from "../args/whole-number.ts";
import { CliError, usageError } from "../base/errors.ts";
import { RpcError } from "../client/rpc-error.ts";
import { actionName, formatEvent, kindOf } from "../format/events.ts";
import { formatJsonLine } from "../format/json.ts";
import type { CommandContext } from "../framework/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  type FlagValues,
  type ListFlag,
} from "../framework/define-command.ts";
import { findNode, findService } from "../operations/find-object.ts";
import { followEvents } from "../operations/follow-events.ts";
import { loadNodeNames } from "../operations/load-names.ts";

interface Flags {
  readonly kind: readonly Kind[];
  readonly action: readonly number[];
  readonly service: string;
  readonly node: string;
  readonly since: number;
  readonly format: "text" | "json";
}

const kinds = [
  "certificate",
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

const timeRefusal = "the flag takes a version number, not a time or duration";
const sinceRemedy =
  "use the version number that 'swarmctl events --format json' prints with each event; " +
  "for task history, use 'swarmctl service ps SERVICE'";

/** Parses --since. Docker's flag of the same name takes a time, so a time gets a specific error. */
function parseVersion(text: string): Parsed<number> {
  const version = parseWholeNumber(text);
  if (version.ok) return version;
  return refuse(parseSince(text).ok ? timeRefusal : "it is not a version number", sinceRemedy);
}

/** A Unix timestamp parses as a version. It is only detected when the manager rejects the version as unknown. */
function isUnixTime(since: number | undefined, error: unknown): boolean {
  const isUnknown = error instanceof RpcError && error.message.includes("has not heard of version");
  return isUnknown && since !== undefined && since >= 1e9;
}

const flags: FlagRecords<Flags> = {
  kind: words(
    "kind",
    `show only these kinds of objects: ${kinds.join(", ")}`,
    Object.fromEntries(kinds.map((kind) => [kind, kind])),
  ),
  action: words("action", "show only these actions: create, update, remove", {
    create: 1,
    update: 2,
    remove: 4,
  }),
  service: {
    kind: "value",
    placeholder: "service",
    summary: "show only events of this service and its tasks",
    completes: "service",
    parse: (value) => ({ ok: true, value }),
  },
  node: {
    kind: "value",
    placeholder: "node",
    summary: "show only events of this node and its tasks",
    completes: "node",
    parse: (value) => ({ ok: true, value }),
  },
  since: {
    kind: "value",
    placeholder: "version",
    summary: "show events after this version number (see --format json for each event's version)",
    parse: parseVersion,
  },
  format: {
    kind: "value",
    placeholder: "format",
    summary: "output format: text, or json for one object per line (default text)",
    choices: ["text", "json"],
    parse: parseChoice({ text: "text", json: "json" }),
  },
};

export const eventsCommand: AnyCommand = defineCommand<Flags>({
  summary: "Stream events from the swarm in real time",
  flags,
  async run(context, { flags: given }) {
    const entries = await toEntries(context, given);
    if (entries.length === 0) {
      const why = "--kind excludes both the selected service or node and its tasks";
      throw usageError("no events can match", why, "omit --kind");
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
      "--service and --node cannot be used together",
      "events can be filtered by only one object",
      "omit one of them",
    );
  }
  const actions = (action ?? [7]).reduce((sum, bit) => sum | bit, 0);
  const wanted = (all: readonly Kind[]): readonly Kind[] =>
    all.filter((one) => kind === undefined || kind.includes(one));
  if (service !== undefined) {
    const { id } = await findService(context, service);
    return wanted(["service", "task"]).map((one) => ({
      kind: one,
      action: actions,
      filters: [one === "task" ? { serviceId: id } : { id }],
    }));
  }
  if (node !== undefined) {
    const { id } = await findNode(context, node);
    return wanted(["node", "task"]).map((one) => ({
      kind: one,
      action: actions,
      filters: [one === "task" ? { nodeId: id } : { id }],
    }));
  }
  return wanted(kinds).map((one) => ({
    kind: one === "certificate" ? certificateRecords.kind : one,
    action: actions,
  }));
}
