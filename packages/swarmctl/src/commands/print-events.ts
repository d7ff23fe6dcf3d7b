import type {
  DeepPartial,
  Resource,
  SwarmEvent,
  WatchMessageEvent,
  WatchRequest,
} from "@swarmkit/proto/types";
import { autoscaleRecords } from "@swarmkit/spec/autoscale";
import { restoreRecords, statusRecords, verificationRecords } from "@swarmkit/spec/backups";
import { describeObject, type EventKind, type eventActions } from "@swarmkit/spec/events";
import { certificateRecords } from "@swarmkit/spec/gateway";
import { hasPreDeployHook } from "@swarmkit/spec/pods";
import { isCronJob } from "@swarmkit/spec/releases";
import { ifUnsupported, ignoring } from "../client/rpc-error.ts";
import {
  formatEvent,
  formatEventJson,
  formatGaps,
  formatRecordedEvent,
  formatRecordedEventJson,
} from "../format/events.ts";
import { toMs } from "../format/time.ts";
import type { CommandContext } from "../operations/command/context.ts";
import {
  followHistory,
  type HistoryFilter,
  listEvents,
  selectInHistory,
} from "../operations/event-history.ts";
import { findNode, findService } from "../operations/find-object.ts";
import { followEvents } from "../operations/follow-events.ts";
import { loadNodeNames } from "../operations/load-names.ts";
import { watchActions } from "../operations/watch-swarm.ts";

export interface EventSelection {
  readonly kinds: readonly EventKind[];
  readonly isEveryKind: boolean;
  readonly actions: readonly (typeof eventActions)[number][];
  readonly owner:
    | { readonly kind: "service" | "node"; readonly names: readonly string[] }
    | undefined;
  readonly isJson: boolean;
}

const resourceKinds: Partial<Record<EventKind, string>> = {
  autoscale: autoscaleRecords.kind,
  certificate: certificateRecords.kind,
};

/** The event kind of the records whose events are the difference between two versions. */
const derivedKinds: ReadonlyMap<string, EventKind> = new Map([
  [autoscaleRecords.kind, "autoscale"],
  [restoreRecords.kind, "backup"],
  [statusRecords.kind, "backup"],
  [verificationRecords.kind, "backup"],
]);

export async function printHistory(
  context: CommandContext,
  { actions, isEveryKind, isJson, kinds: selected, owner }: EventSelection,
  range: HistoryFilter,
): Promise<void> {
  const reported = new Set<string>();
  // An older manager rejects the kinds that it does not know.
  const kinds = isEveryKind ? [] : selected;
  try {
    const owners = await Promise.all(
      owner?.names.map((name) => selectInHistory(context, owner.kind, name)) ?? [],
    );
    // A manager filters by one service or node at most.
    const filter = { ...range, ...(owners.length === 1 && owners[0]), kinds, actions };
    const isSelected = (event: SwarmEvent): boolean =>
      owners.length <= 1 || owners.some((one) => belongsTo(event, one));
    await warnOfFutureVersion(context, range);
    for await (const page of followHistory(context, filter)) {
      const gaps = page.gaps.filter(({ category }) => !reported.has(category));
      if (gaps.length > 0) context.tell(formatGaps(gaps));
      // Consecutive pages repeat a gap until they have passed it.
      reported.clear();
      for (const { category } of page.gaps) reported.add(category);
      printRecorded(context, page.events.filter(isSelected), isJson);
    }
  } catch (cause) {
    ifUnsupported({
      what: "cannot select events by time",
      why: "this manager keeps no event history",
      remedy: "connect to a manager that runs a newer swarmd, or omit --since and --until",
    })(cause);
  }
}

function belongsTo(event: SwarmEvent, { alias, node, service }: HistoryFilter): boolean {
  return node === undefined
    ? event.serviceId === service || event.ownerId === service || event.serviceName === alias
    : event.nodeId === node || event.nodeName === alias;
}

async function warnOfFutureVersion(
  { client, tell }: CommandContext,
  { afterVersion = 0 }: HistoryFilter,
): Promise<void> {
  if (afterVersion === 0) return;
  const { version } = await client.call("ListEvents", { newest: 1 });
  if (version >= afterVersion) return;
  tell(
    `Warning: version ${afterVersion} is newer than this manager's latest version, ${version}: ` +
      "the manager is behind, or the swarm was rebuilt or restored\n",
  );
}

export async function printWatch(
  context: CommandContext,
  selection: EventSelection,
  afterVersion: number | undefined,
): Promise<void> {
  const { isJson } = selection;
  const { entries, isSelected } = await toWatch(context, selection);
  const nodeNames = isJson ? new Map() : await loadNodeNames(context);
  const resumeFrom = afterVersion === undefined ? undefined : { index: afterVersion };
  await followEvents(context, { entries, resumeFrom }, async ({ events, version }) => {
    for (const event of events.filter(isSelected)) {
      const resource = event.object?.resource;
      if (resource !== undefined && derivedKinds.has(resource.kind)) {
        printRecorded(context, await findDerived(context, resource, version?.index), isJson);
      } else {
        context.write(
          isJson ? formatEventJson(event, version?.index) : formatEvent(event, nodeNames),
        );
      }
    }
  });
}

function printRecorded(
  { resolvesNames, write }: CommandContext,
  events: readonly SwarmEvent[],
  isJson: boolean,
): void {
  const lines = events.map((event) =>
    isJson ? formatRecordedEventJson(event) : formatRecordedEvent(event, resolvesNames),
  );
  if (lines.length > 0) write(lines.join(""));
}

/** A resumed watch lacks the old version of a record; the history has the difference. */
async function findDerived(
  context: CommandContext,
  { id, kind, meta }: Resource,
  version: number | undefined,
): Promise<readonly SwarmEvent[]> {
  const timeMs = toMs(meta.updatedAt);
  const page = await listEvents(context, {
    kinds: [derivedKinds.get(kind) ?? ""],
    sinceMs: timeMs,
    untilMs: timeMs,
  }).catch(ignoring("UNIMPLEMENTED"));
  return page?.events.filter((event) => event.objectId === id && event.version === version) ?? [];
}

interface Watch {
  readonly entries: readonly DeepPartial<WatchRequest["entries"][number]>[];
  readonly isSelected: (event: WatchMessageEvent) => boolean;
}

async function toWatch(
  context: CommandContext,
  { actions, kinds: selected, owner }: EventSelection,
): Promise<Watch> {
  const action = actions.reduce((sum, name) => sum | watchActions[name], 0);
  const toEntry = (kind: EventKind) => ({ kind: resourceKinds[kind] ?? kind, action });
  const kinds = selected.filter((kind) => kind !== "backup");
  const backups = selected.includes("backup")
    ? [statusRecords, restoreRecords, verificationRecords].map(({ kind }) => ({ kind, action }))
    : [];
  if (owner === undefined)
    return { entries: [...kinds.map(toEntry), ...backups], isSelected: () => true };
  const find = owner.kind === "node" ? findNode : findService;
  const found = await Promise.all(owner.names.map(async (name) => await find(context, name)));
  const ids = new Set(found.map(({ id }) => id));
  // A manager cannot filter by the IDs of future runs, so it sends all services and tasks.
  const hasRuns =
    owner.kind === "service" &&
    found.some(({ spec }) => isCronJob(spec) || ("task" in spec && hasPreDeployHook(spec)));
  const entries = kinds.flatMap((kind): Watch["entries"] => {
    if (hasRuns && kind !== "autoscale") return [toEntry(kind)];
    return [...ids].map((id) => {
      const ownId = kind === "autoscale" ? autoscaleRecords.namePrefix + id : id;
      const filter = kind === "task" ? { [`${owner.kind}Id`]: id } : { id: ownId };
      return { ...toEntry(kind), filters: [filter] };
    });
  });
  const isSelected = ({ object = {} }: WatchMessageEvent): boolean => {
    const { resource } = object;
    if (resource !== undefined && derivedKinds.get(resource.kind) === "backup")
      return ids.has(resource.annotations.labels["serviceId"] ?? "");
    if (!hasRuns || resource !== undefined) return true;
    const { ownerId = "", serviceId = "" } = describeObject(object, new Map()) ?? {};
    return ids.has(serviceId) || ids.has(ownerId);
  };
  return { entries: [...entries, ...backups], isSelected };
}
