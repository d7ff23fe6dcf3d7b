// Data that is fetched only while it is shown. The conventions of summaries.ts apply.
import type { GetUsageRequest, GetUsageResponse } from "@swarmkit/proto/types";
import { type AdminQueries, adminQueries } from "./areas/admin.ts";
import { type InventoryQueries, inventoryQueries } from "./areas/inventory.ts";
import { type ProjectQueries, projectQueries } from "./areas/project.ts";
import { count, flag, matching, objectId, objectIds, optional } from "./checks.ts";
import type { Reason } from "./summaries.ts";
import type { Query, QueryTable } from "./tables.ts";

export interface Explanation {
  readonly taskId: string;
  /** A sentence, such as "Task web.2 is waiting for a node". */
  readonly title: string;
  readonly reasons: readonly Reason[];
  /** The task whose log belongs to the explanation. */
  readonly quotedId?: string | undefined;
}

export interface ObjectReference {
  readonly kind: "service" | "task" | "node";
  readonly id: string;
}

export interface Queries extends AdminQueries, InventoryQueries, ProjectQueries {
  readonly usage: Query<Partial<GetUsageRequest>, GetUsageResponse>;
  readonly explain: Query<{ readonly taskId: string }, Explanation>;
  /** The text of `inspect`, with environment values hidden. */
  readonly describe: Query<ObjectReference, { readonly text: string }>;
  /** The autoscaler's latest decision. Empty if there is none. */
  readonly autoscaling: Query<{ readonly serviceId: string }, { readonly text: string }>;
  /** The names of a service's environment variables. */
  readonly variables: Query<{ readonly serviceId: string }, { readonly names: readonly string[] }>;
  /** The end of a task's log, with secrets and environment values masked. */
  readonly excerpt: Query<{ readonly taskId: string }, { readonly lines: readonly string[] }>;
}

export type QueryName = keyof Queries;
export type QueryRequest<Name extends QueryName> = Queries[Name]["request"];
export type QueryResult<Name extends QueryName> = Queries[Name]["result"];

export const queryTable: QueryTable<Queries> = {
  ...adminQueries,
  ...inventoryQueries,
  ...projectQueries,
  usage: {
    refreshMs: 5000,
    fields: {
      nodeIds: optional(objectIds),
      serviceIds: optional(objectIds),
      withNodes: optional(flag),
      withServices: optional(flag),
      withTasks: optional(flag),
      historySeconds: optional(count),
      stepSeconds: optional(count),
    },
  },
  explain: { refreshMs: 2000, fields: { taskId: objectId } },
  describe: {
    refreshMs: 5000,
    fields: { kind: matching(/^(?:service|task|node)$/), id: objectId },
  },
  autoscaling: { refreshMs: 5000, fields: { serviceId: objectId } },
  variables: { refreshMs: 5000, fields: { serviceId: objectId } },
  excerpt: { refreshMs: 60_000, fields: { taskId: objectId } },
};
