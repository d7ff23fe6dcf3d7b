// A stack's Compose files and variables.
import { flag, name, text } from "../checks.ts";
import type { ActionTable } from "../tables.ts";

export interface ProjectAction {
  readonly kind: "deploy";
  readonly stack: string;
  /** The texts of a Compose file and of its `.env` file. */
  readonly file: string;
  readonly variables: string;
  readonly message: string;
  readonly prunes: boolean;
}

export const projectActions: ActionTable<ProjectAction> = {
  deploy: {
    label: "Deploy",
    right: "services",
    isTyped: true,
    fields: { stack: name, file: text, variables: text, message: text, prunes: flag },
  },
};
