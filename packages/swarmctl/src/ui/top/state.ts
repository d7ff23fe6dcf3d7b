// Where the user is. The swarm's data is in data.ts.

import type { Action } from "../../view-model/actions.ts";
import type { ObjectReference } from "../../view-model/queries.ts";
import type { ActionPlan, LogLine, Outcome } from "../../view-model/session.ts";
import type { Span } from "./text.ts";

/** In the order of their number keys. */
export const viewNames = [
  "problems",
  "stacks",
  "services",
  "tasks",
  "nodes",
  "jobs",
  "routes",
  "volumes",
  "events",
] as const;

export type ViewName = (typeof viewNames)[number] | "history" | "containers";

/** The object that a row or a page stands for. */
export interface Target<Kind = ObjectReference["kind"] | "stack"> {
  readonly kind: Kind;
  readonly id: string;
  readonly name: string;
  readonly revision?: number;
  /** Narrows a task to one of its containers. */
  readonly container?: string;
}

interface PageBase {
  readonly filter: string;
  /** The index of the first visible row or line. */
  readonly offset: number;
}

export interface Sort {
  readonly title: string;
  readonly isDescending: boolean;
}

export interface TablePage extends PageBase {
  readonly kind: "table";
  readonly view: ViewName;
  /** Limits the rows to those of one object. */
  readonly scope: Target | undefined;
  readonly sort: Sort | undefined;
  /** The index is the fallback if no row has the ID. */
  readonly selected: { readonly id: string; readonly index: number };
  readonly showsInactive: boolean;
}

export interface LogPage extends PageBase {
  readonly kind: "logs";
  readonly target: Target<"service" | "task">;
  /** The first visible line, which stays in place while lines come and go. Undefined while following. */
  readonly anchor: LogLine | undefined;
  readonly wraps: boolean;
  readonly showsTimes: boolean;
}

export type TextPage = PageBase &
  (
    | { readonly kind: "help" }
    | { readonly kind: "describe" | "why"; readonly target: Target<ObjectReference["kind"]> }
    | { readonly kind: "plan"; readonly action: Action; readonly plan?: Outcome<ActionPlan> }
  );

export type Page = TablePage | LogPage | TextPage;

export type Prompt = { readonly text: string } & (
  | { readonly kind: "command" | "filter" }
  | { readonly kind: "scale"; readonly target: Target; readonly replicas: number }
);

export interface TopState {
  readonly page: Page;
  /** The pages that Esc returns to, outermost first. */
  readonly parents: readonly Page[];
  readonly prompt?: Prompt | undefined;
  /** Shown until the next key. */
  readonly notice?: Span | undefined;
}

export type Effect =
  | { readonly kind: "quit" | "refresh" }
  | { readonly kind: "shell"; readonly task: Target }
  | { readonly kind: "plan"; readonly action: Action }
  | { readonly kind: "apply"; readonly action: Action; readonly basis: string };

export interface Step {
  readonly state: TopState;
  readonly effect?: Effect;
}

const parentsMax = 32;

export const pageStart: PageBase = { filter: "", offset: 0 };
export const firstRow: TablePage["selected"] = { id: "", index: 0 };

export function tablePage(view: ViewName, scope?: Target): TablePage {
  // A service's failed tasks are the reason to open it.
  const showsInactive = scope?.kind === "service";
  return {
    ...pageStart,
    kind: "table",
    view,
    scope,
    sort: undefined,
    selected: firstRow,
    showsInactive,
  };
}

export function showView(view: ViewName): Step {
  return { state: { page: tablePage(view), parents: [] } };
}

export function openPage(state: TopState, page: Page): Step {
  return { state: { page, parents: [...state.parents, state.page].slice(-parentsMax) } };
}

export function changePage(state: TopState, page: Page): Step {
  return { state: { ...state, page } };
}

export function closePage({ page, parents }: TopState): Step {
  return { state: { page: parents.at(-1) ?? page, parents: parents.slice(0, -1) } };
}

export function openPlan(state: TopState, action: Action): Step {
  return {
    ...openPage(state, { ...pageStart, kind: "plan", action }),
    effect: { kind: "plan", action },
  };
}

export function warn(state: TopState, text: string): Step {
  return { state: { ...state, notice: { text, tone: "warning" } } };
}

export function rootView({ page, parents }: TopState): ViewName | undefined {
  const [root = page] = parents;
  return root.kind === "table" ? root.view : undefined;
}

/** Limits an index to the range from 0 to `max`. */
export function clamp(index: number, max: number): number {
  return Math.max(0, Math.min(index, max));
}
