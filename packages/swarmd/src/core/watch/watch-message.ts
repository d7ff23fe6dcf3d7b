import type {
  Object as AnyObject,
  WatchActionKind,
  WatchMessage,
  WatchMessageEvent,
} from "@swarmkit/proto/types";
import { withAuthor } from "@swarmkit/spec/releases";
import { redactCluster } from "../control/clusters.ts";
import { redactSecret } from "../control/secrets-and-configs.ts";
import { type Change, withChangeTime } from "../store/actions.ts";
import { findAuthor } from "../store/authors.ts";
import type { Authors, StoreEvent, TableName, Tables } from "../store/types.ts";
import type { EventFilter } from "./event-filter.ts";

/** The changes made by one log entry. Changes read back from the log do not include the old objects. */
export interface Changes {
  readonly index: number;
  readonly events: readonly (Change | StoreEvent)[];
  readonly authors?: Authors;
}

/** A client's watch filter and options. */
export interface Watched {
  readonly filter: EventFilter;
  readonly includeOldObject: boolean;
}

const actions: Readonly<Record<Change["kind"], WatchActionKind>> = {
  create: "WATCH_ACTION_CREATE",
  update: "WATCH_ACTION_UPDATE",
  remove: "WATCH_ACTION_REMOVE",
};

/** Builds the message for an entry's changes. Returns undefined if none of them matches the filter. */
export function toWatchMessage(
  { authors, events, index }: Changes,
  { filter, includeOldObject }: Watched,
): WatchMessage | undefined {
  const wanted: WatchMessageEvent[] = [];
  for (const [position, event] of events.entries()) {
    if (!filter(event) || isInternalSecret(event)) continue;
    const change = {
      action: actions[event.kind],
      object: toObject(event.table, withChangeTime(event)),
      ...(includeOldObject && "old" in event
        ? { oldObject: toObject(event.table, event.old) }
        : {}),
    };
    wanted.push(withAuthor(change, findAuthor(authors, position)));
  }
  return wanted.length === 0 ? undefined : { events: wanted, version: { index } };
}

function isInternalSecret(event: Change): boolean {
  return event.table === "secret" && event.object.internal;
}

/** Redacts confidential fields in the same way as the Control API. */
function toObject(table: TableName, object: Tables[TableName]): AnyObject {
  if (table === "secret") return { secret: redactSecret(object as Tables["secret"]) };
  if (table === "cluster") return { cluster: redactCluster(object as Tables["cluster"]) };
  return { [table]: object };
}
