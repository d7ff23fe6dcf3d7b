// The I/O that node groups need.
import type { Node } from "@swarmkit/proto/types";
import type { GroupRecord } from "../records/node-groups.ts";

export type ProviderJob = { readonly group: GroupRecord } & (
  | { readonly kind: "list" }
  | { readonly kind: "create"; readonly name: string; readonly token: string }
  | { readonly kind: "delete"; readonly name: string }
);

/** Makes a node report its volumes. */
export interface ReportJob {
  readonly kind: "report";
  readonly group: GroupRecord;
  readonly name: string;
  readonly node: Node;
}

/** A dry run. Its result names the nodes that are worth adding, or the node that is not needed. */
export type CapacityJob = { readonly group: GroupRecord } & (
  | { readonly kind: "grow"; readonly taskIds: readonly string[]; readonly countMax: number }
  | { readonly kind: "shrink"; readonly nodeId: string }
);

export type GroupJob = ProviderJob | ReportJob | CapacityJob;

export interface GroupResult {
  readonly names?: readonly string[];
  readonly error?: string;
}
