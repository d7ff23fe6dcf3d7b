import type { SwarmProblem } from "@swarmkit/proto/types";
import { compareText } from "../index.ts";
import { readAction, toActionField } from "../text/action.ts";
import type { Reason } from "./reason.ts";

/** What a detector reports. */
export interface Detection<Code extends string = string> {
  readonly code: Code;
  /** Every code that applies, starting with `code`, because one incident is one problem. */
  readonly codes?: readonly Code[];
  /** Identifies the problem while it lasts. Notifications store it, so it must never change. Defaults to `CODE/NAME`. */
  readonly id?: string;
  /** What `name` names, such as "service", "node" or "swarm". */
  readonly kind: string;
  readonly name: string;
  readonly severity: "error" | "warning";
  /** A sentence, such as "Task web.2 is waiting for a node". */
  readonly title: string;
  readonly reasons: readonly Reason[];
  /** The node if the kind is "node", and otherwise the service. Defaults to the object that the detector was given. */
  readonly objectId?: string;
  /** The task that is explained. */
  readonly taskId?: string;
  /** The output of a command or task that is gone, so that no report can read its log. */
  readonly logLines?: readonly string[];
  /** The last change of the task, update or node. */
  readonly changedAt?: number;
  /** Listed, but undecided for notifications, because it is intended or the result of another problem. */
  readonly isQuiet?: boolean;
}

/** Fields that do not apply are empty or 0. */
export type Problem = Required<Omit<Detection, "isQuiet" | "logLines">> &
  Pick<Detection, "logLines">;

/** The problem with this ID may begin or end with time alone. Its notification neither opens nor closes. */
export interface Undecided {
  readonly undecided: string;
}

/** Not listed yet, because it usually ends within seconds. A receiver's delay is running already. */
export interface Unlisted<Found> {
  readonly unlisted: Found;
}

export type Verdicts<Code extends string> = readonly (
  | Detection<Code>
  | Undecided
  | Unlisted<Detection<Code>>
)[];

export const listedProblemsMax = 1000;
const reasonsMax = 10;
const textLengthMax = 2000;

export function warning<Code extends string>(
  code: Code,
  kind: string,
  name: string,
  title: string,
  reason: Reason,
): Detection<Code> {
  return { code, kind, name, severity: "warning", title, reasons: [reason] };
}

export function toProblem({ isQuiet, ...found }: Detection, objectId = ""): Problem {
  const { code, name } = found;
  return { id: `${code}/${name}`, codes: [code], objectId, taskId: "", changedAt: 0, ...found };
}

/** Sorts the problems, errors first, and bounds the size of the list. */
export function toProblemList(problems: readonly Problem[]): readonly SwarmProblem[] {
  const sorted = problems.toSorted(
    (left, right) =>
      compareText(left.severity, right.severity) || compareText(left.name, right.name),
  );
  if (sorted.length <= listedProblemsMax) return sorted.map(toMessage);
  const rest = warning("list-truncated", "swarm", "swarm", `There are ${sorted.length} problems`, {
    why: `only the first ${listedProblemsMax} are listed`,
    remedy: "resolve these to see the others",
  });
  return [...sorted.slice(0, listedProblemsMax), toProblem(rest)].map(toMessage);
}

function toMessage({ code, name, reasons, severity, ...rest }: Problem): SwarmProblem {
  const causes: readonly Reason[] =
    reasons.length > 0 ? reasons : [{ why: rest.title, remedy: "" }];
  const findings = causes.slice(0, reasonsMax).map(({ why, ...advice }) => ({
    code,
    severity,
    subject: name,
    reason: why.slice(0, textLengthMax),
    remedy: advice.remedy.slice(0, textLengthMax),
    ...toActionField(advice),
  }));
  return { logLines: [], ...rest, changedAt: Math.floor(rest.changedAt), findings };
}

export function readProblem({ findings, logLines, ...rest }: SwarmProblem): Problem {
  const { code = "", severity, subject = "" } = findings[0] ?? {};
  const reasons = findings.map(({ action, reason, remedy }) => ({
    why: reason,
    remedy,
    ...readAction(action),
  }));
  return {
    code,
    severity: severity === "error" ? "error" : "warning",
    name: subject,
    ...rest,
    codes: rest.codes.length > 0 ? rest.codes : [code],
    ...(logLines.length > 0 && { logLines }),
    reasons,
  };
}
