// Reports all problems in Compose files at once, each with its location.

import type { Problem, Problems } from "@swarmkit/spec/compose";
import { CliError, type ErrorParts, formatError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Message } from "../../view-model/steps.ts";

interface Judgement {
  /** Unsupported options are ignored with a warning. */
  readonly isLenient?: boolean | undefined;
  /** An unset variable is an error. */
  readonly isStrict?: boolean | undefined;
}

/** Throws CliError if any problem is fatal. */
export function reportProblems(
  { report }: Pick<CommandContext, "report">,
  problems: Pick<Problems, "all" | "count">,
  { isLenient = false, isStrict = false }: Judgement = {},
): void {
  const isFatal = ({ isUnsetVariable = false, kind }: Problem): boolean =>
    kind === "error" || (kind === "unsupported" && !isLenient) || (isStrict && isUnsetVariable);
  const groups = groupAlike(problems.all);
  const fatal = groups.filter(([first]) => isFatal(first));
  for (const [first, more] of groups) {
    if (!isFatal(first)) report(toMessage("warning", toParts(first, more)));
  }
  const last = fatal.at(-1);
  if (last === undefined) return;
  for (const [first, more] of fatal.slice(0, -1)) {
    const parts = toParts(first, more);
    report(toMessage("error", parts), { tell: `${formatError("Error", parts)}\n` });
  }
  throw new CliError("failed", toParts(...last));
}

/** A problem, and the number of others with the same cause. */
type Group = readonly [Problem, number];

/** Groups similar problems, because the services in a file often share the same one. */
function groupAlike(problems: readonly Problem[]): readonly Group[] {
  const groups = new Map<string, Group>();
  for (const problem of problems) {
    const { kind, why, remedy, what } = problem;
    const key = `${kind} ${what.split(" ").slice(1).join(" ")} ${why} ${remedy}`;
    const [first, more] = groups.get(key) ?? [problem, -1];
    groups.set(key, [first, more + 1]);
  }
  return [...groups.values()];
}

function toParts({ place, what, why, remedy }: Problem, more: number): ErrorParts {
  const where = place === undefined ? "" : `${place.file}:${place.line}:${place.column}: `;
  const others = more === 0 ? "" : ` (and ${more} more like it)`;
  return { what: `${where}${what}${others}`, why, remedy };
}

function toMessage(kind: Message["kind"], { what, why, remedy }: ErrorParts): Message {
  return { kind, text: `${what}: ${why}`, remedy };
}
