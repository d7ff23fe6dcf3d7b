// Every change that a user interface can make.
import { type AdminAction, adminActions } from "./areas/admin.ts";
import { type DataAction, dataActions } from "./areas/inventory.ts";
import { type ProjectAction, projectActions } from "./areas/project.ts";
import { type RemedyCommand, remedyActions } from "./areas/remedies.ts";
import { count, flag, list, matching, name, objectId, optional, text } from "./checks.ts";
import { type ActionTable, isIn } from "./tables.ts";

/** Changes to a set of names and values. The entries that it does not name are kept. */
export interface Edits {
  /** Each is `NAME=VALUE`. */
  readonly set: readonly string[];
  readonly remove: readonly string[];
}

/** The actions that run a command. */
export type CommandAction = AdminAction | DataAction | ProjectAction | RemedyCommand;

export type Action =
  | CommandAction
  | { readonly kind: "scale"; readonly serviceId: string; readonly replicas: number }
  /** Without a revision, it restores the previous configuration. */
  | { readonly kind: "rollback"; readonly serviceId: string; readonly revision?: number }
  | { readonly kind: "restart" | "promote" | "run-job" | "remove"; readonly serviceId: string }
  | { readonly kind: "image"; readonly serviceId: string; readonly image: string }
  | ({ readonly kind: "environment"; readonly serviceId: string } & Edits)
  | { readonly kind: "drain"; readonly nodeId: string; readonly movesVolumes?: boolean }
  | { readonly kind: "activate"; readonly nodeId: string }
  | ({ readonly kind: "label"; readonly nodeId: string } & Edits)
  /** Without a revision, it undoes the latest deployment. */
  | { readonly kind: "rollback-stack"; readonly stack: string; readonly revision?: number };

const commandActions: ActionTable<CommandAction> = {
  ...adminActions,
  ...dataActions,
  ...projectActions,
  ...remedyActions,
};

export function isCommand(action: Action): action is CommandAction {
  return isIn(commandActions, action);
}

const service = { serviceId: objectId };
const node = { nodeId: objectId };
/** A bare name is invalid, because the command line would take its value from the server's own environment. */
const edits = { set: list(matching(/^[^=]+=/)), remove: list(text) };

export const actionTable: ActionTable<Action> = {
  ...commandActions,
  scale: { label: "Scale", right: "services", fields: { ...service, replicas: count } },
  rollback: {
    label: "Roll back",
    right: "services",
    fields: { ...service, revision: optional(count) },
  },
  restart: { label: "Restart", right: "services", fields: service },
  promote: { label: "Promote", right: "services", fields: service },
  "run-job": { label: "Run now", right: "services", fields: service },
  remove: { label: "Remove", right: "services", fields: service },
  image: {
    label: "Change image",
    right: "services",
    isTyped: true,
    fields: { ...service, image: matching(/^\S+$/) },
  },
  environment: {
    label: "Change environment",
    right: "services",
    isTyped: true,
    fields: { ...service, ...edits },
  },
  "rollback-stack": {
    label: "Roll back",
    right: "services",
    fields: { stack: name, revision: optional(count) },
  },
  label: { label: "Change labels", right: "swarm", isTyped: true, fields: { ...node, ...edits } },
  drain: { label: "Drain", right: "swarm", fields: { ...node, movesVolumes: optional(flag) } },
  activate: { label: "Activate", right: "swarm", fields: node },
};
