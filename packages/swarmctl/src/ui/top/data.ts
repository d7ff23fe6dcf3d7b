// Everything that the screen shows about the swarm.

import type { GetUsageResponse, NodeUsage } from "@swarmkit/proto/types";
import type { ViewMirror } from "../../view-model/mirror.ts";
import type { QueryName, QueryResult } from "../../view-model/queries.ts";
import type { Access } from "../../view-model/rights.ts";
import type { Failure, LogLine, Outcome } from "../../view-model/session.ts";
import { indexUsage, type Usage } from "../../view-model/usage.ts";

export interface UsageIndex {
  /** By the ID of a node, service or task. */
  readonly byId: ReadonlyMap<string, Usage>;
  readonly nodes: readonly NodeUsage[];
  /** Why figures are missing, or empty. */
  readonly note: string;
}

export type Answers = { readonly [Name in QueryName]?: Outcome<QueryResult<Name>> };

/** Replaced whenever a part of it changes, so that its identity can key a cache. */
export interface TopData extends Access {
  readonly target: string;
  readonly nowMs: number;
  readonly mirror: ViewMirror;
  /** The latest figures of all nodes and services. */
  readonly totals: UsageIndex;
  /** The latest figures of all listed tasks, while they are sorted by usage. */
  readonly ranking: UsageIndex;
  /** The history of the visible rows. */
  readonly trends: UsageIndex;
  /** The result of the current page's query. Empty while it is loading. */
  readonly answers: Answers;
  /** The last log lines for the explanation on the screen. */
  readonly excerpt?: { readonly taskId: string; readonly lines: readonly string[] };
  readonly logs: readonly LogLine[];
  readonly logsEnd: Outcome<null> | undefined;
}

export const noUsage: UsageIndex = { byId: new Map(), nodes: [], note: "" };

export function toUsageIndex(outcome: Outcome<GetUsageResponse> | undefined): UsageIndex {
  if (outcome === undefined) return noUsage;
  if (!outcome.ok) return { ...noUsage, note: `No usage: ${outcome.failure.why}` };
  const { nodes, unavailable } = outcome.value;
  const [first, ...others] = unavailable;
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  return {
    byId: indexUsage(outcome.value),
    nodes,
    note: first === undefined ? "" : `Usage is incomplete: ${first.reason}${more}`,
  };
}

export function usageOf({ totals, ranking, trends }: TopData, id: string): Usage | undefined {
  return ranking.byId.get(id) ?? totals.byId.get(id) ?? trends.byId.get(id);
}

export function excerptOf({ excerpt }: TopData, taskId: string | undefined): readonly string[] {
  return excerpt !== undefined && excerpt.taskId === taskId ? excerpt.lines : [];
}

export function describeFailure({ what, why, remedy }: Failure): string {
  return `${what}: ${why}; ${remedy}`;
}
