import type { Finding } from "@swarmkit/proto/types";
import { keepAction, readAction } from "@swarmkit/spec/text";
import type { CommandContext } from "./command/context.ts";

/** Reports the findings about a change that goes ahead. */
export function printFindings(
  { report }: Pick<CommandContext, "report">,
  findings: readonly (Pick<Finding, "reason" | "remedy"> & { readonly action?: unknown })[],
): void {
  for (const { action, reason: text, remedy } of findings)
    report({ kind: "warning", text, remedy, ...keepAction({ remedy, ...readAction(action) }) });
}
