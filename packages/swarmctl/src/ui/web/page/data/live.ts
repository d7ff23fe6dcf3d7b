// Connects React to the view model's live tables. A component renders again only when what it selected changes.
import { createContext, use, useMemo, useRef, useSyncExternalStore } from "react";
import { ViewMirror } from "../../../../view-model/mirror.ts";
import { hasRight } from "../../../../view-model/rights.ts";
import type { TableName, TaskSummary, ViewRows } from "../../../../view-model/summaries.ts";
import type { Right } from "../../../../view-model/tables.ts";
import type { PageSession } from "../../protocol/client.ts";
import { byName, bySlot, type Compare, reorder } from "./order.ts";

export interface Live {
  readonly session: PageSession;
  readonly mirror: ViewMirror;
  readonly subscribe: (listener: () => void) => () => void;
}

export const LiveContext = createContext<Live | undefined>(undefined);

export function startLive(session: PageSession): Live {
  const mirror = new ViewMirror();
  const listeners = new Set<() => void>();
  let isScheduled = false;
  session.subscribe((update) => {
    mirror.apply(update);
    if (isScheduled) return;
    isScheduled = true;
    // A burst of updates renders once, and a hidden tab does not render at all.
    requestAnimationFrame(() => {
      isScheduled = false;
      for (const listener of listeners) listener();
    });
  });
  const subscribe = (listener: () => void) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  };
  return { session, mirror, subscribe };
}

export function useLive(): Live {
  const live = use(LiveContext);
  if (live === undefined) throw new Error("the component is outside a LiveContext");
  return live;
}

/** `select` must return a primitive or an existing object. */
export function useMirror<Value>(select: (mirror: ViewMirror) => Value): Value {
  const { mirror, subscribe } = useLive();
  return useSyncExternalStore(subscribe, () => select(mirror));
}

export function useRight(right: Right): boolean {
  const { session } = useLive();
  return useMirror(() => session.info !== undefined && hasRight(session.info, right));
}

/** Finds a row by ID, or by name so that links can be written by hand. */
export function useRow<Name extends TableName>(
  table: Name,
  id: string,
): ViewRows[Name] | undefined {
  return useMirror((mirror) => {
    const rows = rowsOf(mirror, table);
    return rows.get(id) ?? [...rows.values()].find(({ name }) => name === id);
  });
}

export function useRows<Name extends TableName>(
  table: Name,
  compare: Compare<ViewRows[Name]> = byName,
): readonly ViewRows[Name][] {
  return useOrdered(table, rowsOf(useLive().mirror, table), compare);
}

export function useTasks(owner: "service" | "node", id: string): readonly TaskSummary[] {
  const rows = useMirror((mirror) =>
    owner === "service" ? mirror.tasksOfService(id) : mirror.tasksOnNode(id),
  );
  return useOrdered("tasks", rows, bySlot);
}

function rowsOf<Name extends TableName>(mirror: ViewMirror, table: Name) {
  return mirror[table].rows as ReadonlyMap<string, ViewRows[Name]>;
}

function useOrdered<Row extends { readonly id: string }>(
  table: TableName,
  rows: ReadonlyMap<string, Row>,
  compare: Compare<Row>,
): readonly Row[] {
  const version = useMirror((mirror) => mirror[table].version);
  const previous = useRef<readonly Row[]>([]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the map changes in place, and the version tells when.
  return useMemo(() => {
    previous.current = reorder(previous.current, rows, compare);
    return previous.current;
  }, [rows, compare, version]);
}
