// What a key does. A key is one character, or a name such as `enter` or `ctrl-r`.
import { hasRight } from "../../view-model/rights.ts";
import type { ServiceActionKind, ServiceSummary } from "../../view-model/summaries.ts";
import { actionKeys, bindingsOf } from "./bindings.ts";
import type { Body } from "./body.ts";
import type { TopData } from "./data.ts";
import { pressInPrompt, setFilter } from "./prompt.ts";
import {
  changePage,
  closePage,
  firstRow,
  openPage,
  pageStart,
  rootView,
  type Sort,
  type Step,
  showView,
  type TablePage,
  type TopState,
  viewNames,
  warn,
} from "./state.ts";
import { tables } from "./table-body.ts";

const serviceActions = ["scale", "restart", "rollback", "promote", "run-job"] as const;

const rowMoves: Readonly<Record<string, number>> = {
  up: -1,
  k: -1,
  down: 1,
  j: 1,
  home: -Infinity,
  g: -Infinity,
  end: Infinity,
  G: Infinity,
};
const pageMoves: Readonly<Record<string, number>> = {
  "page-up": -1,
  "ctrl-b": -1,
  "page-down": 1,
  "ctrl-f": 1,
};

export function pressKey(before: TopState, key: string, body: Body, data: TopData): Step {
  const state = { ...before, notice: undefined };
  const { page, prompt } = state;
  if (key === "ctrl-c") return { state, effect: { kind: "quit" } };
  if (prompt !== undefined) return pressInPrompt(state, prompt, key);
  const distance = rowMoves[key] ?? (pageMoves[key] ?? 0) * body.pageSize;
  if (distance !== 0) return changePage(state, body.move(distance));
  const binding = bindingsOf(body, data).find((each) => each.key === key);
  if (binding?.needs && !hasRight(data, binding.needs)) {
    const cause = data.isReadOnly ? "with --read-only" : `to ${data.user?.name}`;
    return warn(state, `Not available ${cause}: ${binding.label}`);
  }
  if (binding !== undefined) return binding.run(state);
  // A plan is modal, and no filter may hide its warnings.
  if (page.kind === "plan" && key !== "escape" && key !== "q") return { state };
  if (page.kind === "table") {
    const sort = sortAfter(page, key, body.sortTitles ?? []);
    if (sort !== undefined) return changePage(state, { ...page, sort, selected: firstRow });
  }
  const refusal = explainRefusal(key, body, data);
  return refusal === undefined ? pressGlobal(state, key) : warn(state, refusal);
}

function pressGlobal(state: TopState, key: string): Step {
  const { page } = state;
  switch (key) {
    case "q":
      return { state, effect: { kind: "quit" } };
    case "ctrl-r":
      return { state, effect: { kind: "refresh" } };
    case "escape":
      return page.filter === "" ? closePage(state) : setFilter(state, "");
    case "?":
      return page.kind === "help"
        ? closePage(state)
        : openPage(state, { ...pageStart, kind: "help" });
    case ":":
      return { state: { ...state, prompt: { kind: "command", text: "" } } };
    case "/":
      return { state: { ...state, prompt: { kind: "filter", text: page.filter } } };
    case "tab":
    case "shift-tab":
      return showView(neighbor(viewNames, rootView(state), key === "tab" ? 1 : -1) ?? "problems");
    default: {
      const view = viewNames[Number(key) - 1];
      return view === undefined ? { state } : showView(view);
    }
  }
}

/** Returns undefined unless the key sorts. */
function sortAfter(
  { view, sort }: TablePage,
  key: string,
  titles: readonly string[],
): Sort | undefined {
  const { columns } = tables[view];
  let title = columns.find((column) => column.key === key)?.title;
  if (key === "I") title = sort?.title ?? titles[0];
  if (key === "<" || key === ">") title = neighbor(titles, sort?.title, key === ">" ? 1 : -1);
  const column = columns.find((each) => each.title === title);
  if (column === undefined) return undefined;
  // Amounts start with the largest, and ages with the most recent.
  const startsDescending = key === "I" || (column.kind === "figure" && column.key !== "A");
  return {
    title: column.title,
    isDescending: column.title === sort?.title ? !sort.isDescending : startsDescending,
  };
}

function neighbor<Item>(
  items: readonly Item[],
  current: Item | undefined,
  step: number,
): Item | undefined {
  const index = current === undefined ? Math.min(step, 0) : items.indexOf(current) + step;
  return items.at(index % items.length);
}

/**
 * Explains why a key has no binding for the selected object. Returns undefined unless it acts on other objects of the
 * same kind.
 */
function explainRefusal(key: string, { target }: Body, { mirror }: TopData): string | undefined {
  if (target === undefined || target.revision !== undefined) return undefined;
  const { id, name } = target;
  if (mirror.tasks.rows.has(id) && key === "s")
    return `Cannot open a shell in ${name}: it is not running`;
  const node = mirror.nodes.rows.get(id);
  const change = [actionKeys.drain, actionKeys.activate].find((each) => each.key === key);
  if (node && change)
    return `Cannot ${change.label} ${name}: its availability is ${node.availability}`;
  const service = mirror.services.rows.get(id);
  const kind = serviceActions.find((each) => actionKeys[each].key === key);
  if (service === undefined || kind === undefined) return undefined;
  return `Cannot ${kind === "run-job" ? "run" : actionKeys[kind].label} ${name}: ${findObstacle(service, kind)}`;
}

function findObstacle(
  { actions, autoscale, name, ownerId }: ServiceSummary,
  kind: ServiceActionKind,
): string {
  if (ownerId !== "") return "it is a run of a cron job or hook";
  if (actions.includes("run-job"))
    return `it is a job; press ${actionKeys["run-job"].key} to run it`;
  if (kind === "run-job") return "it is not a job";
  if (kind === "rollback") return "it has no previous configuration";
  if (kind === "promote") return "no canaries need promotion";
  if (autoscale === undefined) return "a global service runs one task on each node";
  return `it autoscales from ${autoscale.min} to ${autoscale.max} replicas; change that with 'swarmctl service update ${name} --autoscale'`;
}
