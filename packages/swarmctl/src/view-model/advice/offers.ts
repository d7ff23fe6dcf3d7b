// What the page offers for each kind of remedy.
import type { Action as Remedy } from "@swarmkit/spec/text";
import type { Action } from "../actions.ts";
import type { ViewMirror } from "../mirror.ts";

/** A "link" leads to the screen that `places.ts` has for the remedy's command. */
export type Offer = Action | "link" | "terminal";

/** Importing it from the backups' module would add the protocol's codecs to the first paint. */
const swarmKey: typeof import("@swarmkit/spec/backups").swarmKey = "@swarm";

/** Finds a row by its ID or name. A name that several rows share, as nodes can, identifies none. */
export function findRow<Row extends { readonly id: string; readonly name: string }>(
  rows: ReadonlyMap<string, Row>,
  wanted: string,
): Row | undefined {
  if (rows.has(wanted)) return rows.get(wanted);
  const named = [...rows.values()].filter(({ name }) => name === wanted);
  return named.length === 1 ? named[0] : undefined;
}

export function toStackRollback({
  name: stack,
  revision,
}: {
  readonly name: string;
  readonly revision?: number | undefined;
}): Action {
  return { kind: "rollback-stack", stack, ...(revision !== undefined && { revision }) };
}

export function toOffer(remedy: Remedy, { nodes, services }: ViewMirror): Offer {
  switch (remedy.kind) {
    case "check-backups":
    case "repair-backups":
      return { kind: remedy.kind };
    case "back-up":
    case "make-sticky":
    case "protect-data":
    case "prune":
    case "remove-stack":
    case "restore":
    case "resume":
    case "test-receiver":
    case "update-image":
      return { kind: remedy.kind, name: remedy.name };
    case "revert-copy":
      return { kind: remedy.kind, name: remedy.name, node: remedy.node };
    case "back-up-swarm":
      return { kind: "back-up", name: swarmKey };
    case "promote":
    case "restart":
    case "rollback": {
      const service = findRow(services.rows, remedy.name);
      return service ? { kind: remedy.kind, serviceId: service.id } : "link";
    }
    case "activate": {
      const node = findRow(nodes.rows, remedy.name);
      return node ? { kind: remedy.kind, nodeId: node.id } : "link";
    }
    case "rollback-stack":
      return toStackRollback(remedy);
    case "backup-status":
    case "explain":
    case "gateway-status":
    case "inspect-node":
    case "job-logs":
    case "list-nodes":
    case "list-services":
    case "list-tasks":
    case "logs":
    case "task-logs":
      return "link";
    case "add-key":
    case "check-image":
    case "check-network":
    case "choose-copy":
    case "disk-usage":
    case "move":
    case "recover":
    case "use-safe-defaults":
      return "terminal";
  }
}
