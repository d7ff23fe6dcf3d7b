// Gets the user's consent to the risks of a change: from --accept-risk, or else from a question on the terminal.

import type { Finding } from "@swarmkit/proto/types";
import { adviseAcceptance, formatFinding, withIntent } from "@swarmkit/spec/admission";
import { readAction } from "@swarmkit/spec/text";
import { CliError } from "../base/errors.ts";
import { toPrintable } from "../format/printable.ts";
import type { CommandContext } from "./command/context.ts";
import { printFindings } from "./print-findings.ts";

/** `risk` is the name that --accept-risk takes. */
export type Risk = Pick<Finding, "reason" | "remedy" | "risk"> & { readonly action?: unknown };

export type RiskContext = Pick<CommandContext, "acceptedRisks" | "confirm" | "onRisk" | "tell">;

/** Whether the finding refuses a change only until the user consents. */
export function needsConsent({ risk, severity }: Finding): boolean {
  return severity === "error" && Boolean(risk);
}

/** Returns the names of all accepted risks. Throws CliError unless the user accepts each one. Call it before any change. */
export async function confirmRisks(
  context: RiskContext,
  risks: readonly Risk[],
  what = "nothing was changed",
): Promise<readonly string[]> {
  const { acceptedRisks = [], confirm } = context;
  const open = risks.filter(({ risk = "" }) => !acceptedRisks.includes(risk));
  const accepted = risks.filter((it) => !open.includes(it));
  printFindings(
    context,
    accepted.map(({ reason }) => ({ reason, remedy: "" })),
  );
  const [last, names] = [open.at(-1), [...new Set(open.map(({ risk = "" }) => risk))]];
  if (last === undefined) return acceptedRisks;
  if (confirm === undefined) {
    tellRisks(context, open.slice(0, -1));
    const remedy = [last.remedy, adviseAcceptance(names)].filter(Boolean).join("; ");
    throw new CliError("failed", { what, why: last.reason, remedy, ...readAction(last.action) });
  }
  printFindings(context, open);
  if (await confirm(`Accept ${open.length === 1 ? "this risk" : "these risks"} to your data?`))
    return [...acceptedRisks, ...names];
  const remedy = `follow the advice above; ${adviseAcceptance(names)}`;
  throw new CliError("failed", { what, why: "you did not accept the risk", remedy });
}

/** For a request that has no dry run. The audit log records the names. */
export function withConsent<Request extends object>(
  request: Request,
  acceptedRisks: readonly string[] = [],
): Request {
  return withIntent(request, { acceptedRisks, isReviewed: acceptedRisks.length > 0 });
}

/** For a change that fails. A warning would say that it has gone ahead. */
export function tellRisks({ tell }: Pick<RiskContext, "tell">, risks: readonly Risk[]): void {
  for (const it of risks) tell(`Risk: ${toPrintable(formatFinding(it))}\n`);
}

/** For a dry run, which needs no consent. */
export function showRisks(context: RiskContext, risks: readonly Risk[]): void {
  for (const finding of risks) {
    const { risk = "" } = finding;
    const isAccepted = context.acceptedRisks?.includes(risk) === true;
    const remedy = isAccepted || context.onRisk ? "" : adviseAcceptance([risk]);
    printFindings(context, [{ reason: formatFinding(finding), remedy }]);
    context.onRisk?.(risk);
  }
}
