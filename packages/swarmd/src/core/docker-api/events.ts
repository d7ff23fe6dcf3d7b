// Converts changes to swarm objects into Docker API events.
import type { Meta, Node, SwarmEvent, Timestamp, WatchMessageEvent } from "@swarmkit/proto/types";
import { toTimestamp } from "../lib/time.ts";
import { findChanges } from "../model/object-changes.ts";
import { type Filters, hasLabel, matches, matchesPrefix } from "./filters.ts";

export interface ClusterEvent {
  readonly type: string;
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly scope: "swarm" | "local";
  readonly time: Pick<Timestamp, "seconds" | "nanos">;
}

/** The object types for which the Docker API has events. */
export const eventKinds = ["node", "service", "network", "secret", "config"] as const;

const actions: ReadonlyMap<string, string> = new Map([
  ["WATCH_ACTION_CREATE", "create"],
  ["WATCH_ACTION_UPDATE", "update"],
  ["WATCH_ACTION_REMOVE", "remove"],
]);

/**
 * Returns undefined if the Docker API has no event for the change. `now` is used for removals, which not every leader
 * timestamps.
 */
export function toClusterEvent(
  { action: code, object, oldObject }: WatchMessageEvent,
  now: Timestamp,
): ClusterEvent | undefined {
  const action = actions.get(code);
  const type = eventKinds.find((kind) => object?.[kind] !== undefined);
  const changed = type === undefined ? undefined : object?.[type];
  if (action === undefined || type === undefined || changed === undefined) return undefined;
  return {
    type,
    action,
    id: changed.id,
    attributes: {
      name: nameOf(changed),
      ...(action === "update" ? findChanges(object, oldObject) : {}),
    },
    scope: "swarm",
    time: timeOf(changed.meta, action) ?? now,
  };
}

type Named = { readonly spec: { readonly annotations: { readonly name: string } } } & Partial<
  Pick<Node, "description">
>;

function nameOf({ spec, description }: Named): string {
  return spec.annotations.name || (description?.hostname ?? "");
}

function timeOf(meta: Meta, action: string): Timestamp | undefined {
  if (action === "remove") return undefined;
  return action === "create" ? meta.createdAt : meta.updatedAt;
}

/** Converts an event from the history. Its kind must be one of `eventKinds`. */
export function fromHistory({
  action,
  changes,
  kind,
  name,
  nodeName,
  objectId,
  timeMs,
}: SwarmEvent): ClusterEvent {
  // A node has no name until it connects, and Docker does not substitute the ID.
  const attributes = { name: kind === "node" ? nodeName : name, ...changes };
  return {
    type: kind,
    action,
    id: objectId,
    attributes,
    scope: "swarm",
    time: toTimestamp(timeMs),
  };
}

/** Serializes an event as one line of JSON. */
export function writeEvent({ action, attributes, id, scope, time, type }: ClusterEvent): string {
  const fields = {
    ...describeAgain({ action, attributes, id, type }),
    Type: type,
    Action: action,
    Actor: { ID: id, Attributes: attributes },
    scope,
    time: time.seconds,
  };
  // A nanosecond timestamp exceeds the precision of a JavaScript number.
  const nanos = `${time.seconds}${String(time.nanos).padStart(9, "0")}`;
  return `${JSON.stringify(fields).slice(0, -1)},"timeNano":${nanos}}\n`;
}

/** Returns the legacy top-level fields of container and image events, which some clients still read. */
function describeAgain({
  action: status,
  attributes,
  id,
  type,
}: Pick<ClusterEvent, "action" | "attributes" | "id" | "type">): object {
  if (type === "container") return { status, id, from: attributes["image"] ?? "" };
  return type === "image" ? { status, id } : {};
}

/** Filter keys that match a prefix of the ID or name, regardless of the event type. */
const prefixKeys = [
  "container",
  "plugin",
  "volume",
  "network",
  "node",
  "service",
  "secret",
  "config",
  "daemon",
];
/** Actions that can have a suffix, such as `exec_create: ls`. */
const openActions = ["health_status", "exec_create", "exec_start", "exec_die"];

export function isWanted(event: ClusterEvent, filters: Filters): boolean {
  const { action, attributes, id, scope, type } = event;
  return (
    matches(filters, "type", type) &&
    matches(filters, "scope", scope) &&
    isWantedAction(action, filters.get("event")) &&
    prefixKeys.every((key) => matchesPrefix(filters, key, id, attributes["name"] ?? "")) &&
    isWantedImage(event, filters.get("image")) &&
    (filters.get("label") ?? []).every((label) => hasLabel(attributes, label))
  );
}

function isWantedAction(action: string, wanted: readonly string[] | undefined): boolean {
  if (wanted === undefined) return true;
  return wanted.some((word) =>
    openActions.includes(word) ? action.startsWith(word) : action === word,
  );
}

function isWantedImage(
  { attributes, id, type }: ClusterEvent,
  wanted: readonly string[] | undefined,
): boolean {
  if (wanted === undefined) return true;
  const name = attributes[type === "container" ? "image" : "name"] ?? "";
  return [id, name].some(
    (image) => wanted.includes(image) || wanted.includes(image.replace(/:[^:/]*$/, "")),
  );
}
