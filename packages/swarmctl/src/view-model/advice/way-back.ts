// A rollback has no action if it may give newer data to an earlier version, or if the leader's release has no actions.
// The page shows the advice beside its button, and then a plan, so it can still offer that rollback.
import { type Action, wireTexts } from "@swarmkit/spec/text";
import type { Problem } from "../summaries.ts";

/** The text only chooses between the rollback of the problem's own service and that of its stack. */
export function withWayBack(problem: Problem): Problem {
  const toAction = ([type, name = "", to]: readonly (string | undefined)[]): Action | [] => {
    if (type === "service") return name === problem.name ? { kind: "rollback", name } : [];
    if (name !== problem.name && !problem.name.startsWith(`${name}_`)) return [];
    return { kind: "rollback-stack", name, ...(to && { revision: Number(to) }) };
  };
  const reasons = problem.reasons.map((reason) => {
    const [action] = wireTexts.parseRollbacks(reason.remedy).flatMap(toAction);
    if (action === undefined || reason.action?.kind === action.kind) return reason;
    return { ...reason, ...(reason.action ? { wayBack: action } : { action }) };
  });
  return { ...problem, reasons };
}
