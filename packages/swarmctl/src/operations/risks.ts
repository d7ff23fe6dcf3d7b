// Gets the user's consent to the risks of a change: from --accept-risk, or else from a question on the terminal.

import type { Finding } from "@swarmkit/proto/types";
import { adviseAcceptance, formatFinding, withIntent } from "@swarmkit/spec/admission";
import { readAction } from "@swarmkit/spec/text";
import { CliError } from "../base/errors.ts";
import { toPrintable } from "../format/printable.ts";
import type { RiskStep } from "../view-model/steps.ts";
import type { CommandContext } from "./command/context.ts";

/** `risk` is the name that --accept-risk takes. */
export type Risk = Pick<Finding, "reason" | "remedy" | "risk"> & { readonly action?: unknown };

export type RiskContext = Pick<CommandContext, "acceptedRisks" | "confirm" | "report">;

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
  for (const it of accepted) warnOf(context, it, it.reason);
  const [last, names] = [open.at(-1), [...new Set(open.map(({ risk = "" }) => risk))]];
  if (last === undefined) return acceptedRisks;
  if (confirm === undefined) {
    tellRisks(context, open.slice(0, -1));
    const remedy = [last.remedy, adviseAcceptance(names)].filter(Boolean).join("; ");
    throw new CliError("failed", { what, why: last.reason, remedy, ...readAction(last.action) });
  }
  for (const it of open) warnOf(context, it, formatFinding(it));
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
export function tellRisks({ report }: Pick<RiskContext, "report">, risks: readonly Risk[]): void {
  report(risks.map(toStep));
}

/** For a dry run, which needs no consent. */
export function showRisks(context: RiskContext, risks: readonly Risk[]): void {
  for (const it of risks) {
    const { risk = "" } = it;
    const remedy = context.acceptedRisks?.includes(risk) ? "" : adviseAcceptance([risk]);
    warnOf(context, it, formatFinding({ reason: formatFinding(it), remedy }));
  }
}

function warnOf({ report }: RiskContext, risk: Risk, text: string): void {
  report(toStep(risk), { tell: `Warning: ${toPrintable(text)}\n` });
}

function toStep({ action, reason, remedy, risk = "" }: Risk): RiskStep {
  return { kind: "risk", name: risk, text: reason, remedy, ...readAction(action) };
}
