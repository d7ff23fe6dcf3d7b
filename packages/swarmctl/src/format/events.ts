// Formats swarm events, one per line.

import type {
  Object as AnyObject,
  EventGap,
  Meta,
  SwarmEvent,
  WatchMessageEvent,
} from "@swarmkit/proto/types";
import { describeObject, type EventCategory } from "@swarmkit/spec/events";
import { certificateRecords } from "@swarmkit/spec/gateway";
import { readAuthor } from "@swarmkit/spec/releases";
import { formatJsonLine } from "./json.ts";
import type { NamesById } from "./names.ts";
import { toPrintable } from "./printable.ts";
import { formatSecond, formatTimestamp } from "./time.ts";

const actions: Readonly<Record<string, string>> = {
  WATCH_ACTION_CREATE: "create",
  WATCH_ACTION_UPDATE: "update",
  WATCH_ACTION_REMOVE: "remove",
};

/** Scripts read this output, so the column does not grow for longer kinds. */
const kindWidth = 8;

const categoryNames: Readonly<Record<string, string>> = {
  objects: "events of services, nodes and other objects",
  "task-failures": "task failures",
  tasks: "routine task events",
} satisfies Record<EventCategory, string>;

/** Formats a line such as `2026-03-01T12:00:00Z  task    update  web.1  RUNNING on worker-1`. */
export function formatEvent(event: WatchMessageEvent, nodeNames: NamesById): string {
  const [kind, object] = kindOf(event.object);
  const { id = "", meta } = (object ?? {}) as { readonly id?: string; readonly meta?: Meta };
  const { name = "", state = "" } = describeObject(event.object ?? {}, nodeNames) ?? {};
  const action = actionName(event);
  const time = formatTimestamp(meta?.updatedAt && { ...meta.updatedAt, nanos: 0 });
  return formatLine(
    time,
    kind,
    [action, name || id, action === "remove" ? "" : state],
    readAuthor(event),
  );
}

export function formatEventJson(event: WatchMessageEvent, version: number | undefined): string {
  const [kind, object] = kindOf(event.object);
  const author = readAuthor(event) || undefined;
  return formatJsonLine({ version, action: actionName(event), kind, object, author });
}

/** Like `formatEvent`, for an event from the history. */
export function formatRecordedEvent(event: SwarmEvent, resolvesNames: boolean): string {
  const { action, kind, message, name, nodeId, nodeName, timeMs } = event;
  const showsId = !resolvesNames && kind === "task" && nodeName !== "";
  const state = showsId ? message.replace(` on ${nodeName}`, ` on ${nodeId}`) : message;
  return formatLine(formatSecond(timeMs), kind, [action, name, state], event.author);
}

/** Has the fields of `formatEventJson`, but the history keeps only the ID of the object. */
export function formatRecordedEventJson(event: SwarmEvent): string {
  const { action, author, kind, objectId, ownerId, position: _, timeMs, version, ...rest } = event;
  const summary = { ...rest, ownerId: ownerId || undefined, author: author || undefined };
  const time = new Date(timeMs).toJSON();
  return formatJsonLine({ version, action, kind, object: { id: objectId }, time, ...summary });
}

export function formatGaps(gaps: readonly EventGap[]): string {
  const byTime = Map.groupBy(gaps, ({ timeMs }) => formatSecond(timeMs));
  const lines = [...byTime].map(([time, group]) => {
    const names = group.map(({ category }) => categoryNames[category] ?? "events");
    const what = names.length === 1 ? names[0] : "events";
    return `Warning: the event history is incomplete: ${what} up to ${time} may be missing\n`;
  });
  return lines.join("");
}

function formatLine(time: string, kind: string, cells: readonly string[], author: string): string {
  const line = toPrintable([time, kind.padEnd(kindWidth), ...cells].join("  ")).trimEnd();
  return `${line}${author && `  (by ${toPrintable(author)})`}\n`;
}

function actionName({ action }: WatchMessageEvent): string {
  return actions[action] ?? action;
}

/** The kind of an event's object, and the object. */
function kindOf(object: AnyObject | undefined): readonly [string, unknown] {
  if (object?.resource?.kind === certificateRecords.kind) {
    const { id, meta } = object.resource;
    return ["certificate", { id, meta, ...certificateRecords.read(object.resource) }];
  }
  const known = Object.entries(object ?? {}).find(([, value]) => value !== undefined);
  return known ?? ["object", undefined];
}
