// The remedies that need no input. If a remedy has an action, they have the same kind and fields.
import { name } from "../checks.ts";
import type { ActionTable } from "../tables.ts";

export type RemedyCommand =
  | { readonly kind: "check-backups" | "repair-backups" }
  | {
      readonly kind:
        | "make-sticky"
        | "promote-stack"
        | "protect-data"
        | "prune"
        | "remove-stack"
        | "resume";
      readonly name: string;
    };

export const remedyActions: ActionTable<RemedyCommand> = {
  "check-backups": { label: "Check backups", right: "swarm", fields: {} },
  "repair-backups": { label: "Repair backups", right: "swarm", fields: {} },
  "make-sticky": { label: "Keep with its data", right: "services", fields: { name } },
  "promote-stack": { label: "Promote", right: "services", fields: { name } },
  "protect-data": { label: "Protect data", right: "services", fields: { name } },
  prune: { label: "Remove unused images", right: "swarm", fields: { name } },
  "remove-stack": { label: "Remove stack", right: "services", fields: { name } },
  resume: { label: "Resume update", right: "services", fields: { name } },
};
