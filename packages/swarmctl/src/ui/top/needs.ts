// The data that the current screen needs beyond the live tables. Nothing else is fetched.
import { chooseTail } from "../../view-model/log-limits.ts";
import { type QueryName, type QueryRequest, queryTable } from "../../view-model/queries.ts";
import type { LogRequest } from "../../view-model/session.ts";
import type { Body } from "./body.ts";
import type { TopData } from "./data.ts";
import type { Page, TopState } from "./state.ts";
import { trendPoints } from "./tables/columns.ts";
import { isQueryView } from "./tables/query-tables.ts";

const trendStepSeconds = 15;

export interface Need<Name extends QueryName = QueryName> {
  readonly name: Name;
  readonly request: QueryRequest<Name>;
  readonly refreshMs: number;
}

export const totalsNeed: Need<"usage"> = need("usage", { withNodes: true, withServices: true });

export function pageNeed(page: Page): Need | undefined {
  if (page.kind === "describe")
    return need("describe", { kind: page.target.kind, id: page.target.id });
  if (page.kind === "why" && page.target.kind === "task")
    return need("explain", { taskId: page.target.id });
  if (page.kind !== "table" || !isQueryView(page.view)) return undefined;
  const { view, scope } = page;
  if (scope === undefined) return need(view, {});
  return need(view, scope.kind === "node" ? { nodeId: scope.id } : { serviceId: scope.id });
}

/** Only sorting needs the figures of tasks that are off the screen. */
export function rankingNeed(page: Page): Need<"usage"> | undefined {
  if (page.kind !== "table" || page.view !== "tasks") return undefined;
  const { sort, scope } = page;
  if (sort?.title !== "CPU" && sort?.title !== "MEMORY") return undefined;
  const idsOf = (kind: string): readonly string[] => (scope?.kind === kind ? [scope.id] : []);
  return need("usage", { withTasks: true, nodeIds: idsOf("node"), serviceIds: idsOf("service") });
}

export function trendNeed(
  { page, visibleIds = [] }: Body,
  { mirror }: TopData,
): Need<"usage"> | undefined {
  if (page.kind !== "table" || visibleIds.length === 0) return undefined;
  const history = { historySeconds: trendPoints * trendStepSeconds, stepSeconds: trendStepSeconds };
  if (page.view === "nodes" || page.view === "services") {
    const ids = distinct(visibleIds);
    const rows =
      page.view === "nodes"
        ? { withNodes: true, nodeIds: ids }
        : { withServices: true, serviceIds: ids };
    return { name: "usage", request: { ...history, ...rows }, refreshMs: 1000 * trendStepSeconds };
  }
  const tasks = (page.scope?.kind === "task" ? [page.scope.id] : visibleIds)
    .flatMap((id) => mirror.tasks.rows.get(id) ?? [])
    .filter(({ state }) => state === "RUNNING");
  if (tasks.length === 0) return undefined;
  return need("usage", {
    ...history,
    withTasks: true,
    nodeIds: distinct(tasks.map(({ nodeId }) => nodeId)),
    serviceIds: distinct(tasks.map(({ serviceId }) => serviceId)),
  });
}

export function excerptNeed({ quotedId }: Body): Need<"excerpt"> | undefined {
  return quotedId ? need("excerpt", { taskId: quotedId }) : undefined;
}

/** The log stays open behind the help page. */
export function logNeed({ page, parents }: TopState, { mirror }: TopData): LogRequest | undefined {
  const target = [page, ...parents].find((each) => each.kind === "logs")?.target;
  if (target === undefined) return undefined;
  const { container, kind } = target;
  const id = mirror.resolveRun(target.id);
  return { kind, id, container, tail: chooseTail(mirror, id) };
}

function need<Name extends QueryName>(name: Name, request: QueryRequest<Name>): Need<Name> {
  return { name, request, refreshMs: queryTable[name].refreshMs };
}

/** Sorted, so that reordered rows make the same request. */
function distinct(ids: readonly string[]): readonly string[] {
  return [...new Set(ids)].sort();
}
