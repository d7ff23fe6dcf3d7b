// Formats the plan and the outcome of a person's removal.
import type { IssuedItem, Offboarding, OffboardingStep } from "@swarmkit/proto/types";
import { formatOffboardCommand } from "@swarmkit/spec/access";
import { breakLines } from "./details.ts";
import { toPrintable } from "./printable.ts";
import { shortenId } from "./table.ts";

/** These steps are always left to the user, which a plan must say before they are reached. */
const usersSteps = ["unlock-key", "new-backups"];

/** The next call of `OffboardUser` does these. */
export const leadersSteps: readonly string[] = ["access", "join-tokens"];

export interface Chore {
  readonly text: string;
  readonly commands: readonly string[];
}

/** What is left once the leader has done its own steps. */
export function listChores({ advice, name, steps }: Offboarding): readonly Chore[] {
  const open = steps.filter(({ kind, state }) => state !== "done" && !leadersSteps.includes(kind));
  const manual = open.filter(({ state }) => state === "manual");
  const rest = open.filter(({ state }) => state !== "manual");
  const finish = [
    "Finish the removal on your own computer, because the web UI can neither keep a recovery kit nor stay connected while the CA changes.",
    rest.length > 0 && `Its remaining steps: ${rest.map(({ summary }) => summary).join("; ")}.`,
  ]
    .filter(Boolean)
    .join(" ");
  return [
    ...manual.map(({ commands, detail, summary }) => ({ text: `${summary}. ${detail}`, commands })),
    ...(open.length > 0 ? [{ text: finish, commands: [formatOffboardCommand(name)] }] : []),
    ...advice.map(({ commands, text }) => ({ text, commands })),
  ];
}

export function describeIssued(item: IssuedItem): string {
  return `${item.kind} ${nameIssued(item)} (created by ${item.createdBy})`;
}

export function nameIssued({ id, kind, name }: IssuedItem): string {
  return ["key", "invitation", "join token"].includes(kind) ? `${shortenId(id)} for ${name}` : name;
}

export function formatOffboardingPlan(plan: Offboarding): string {
  const { hasBegun, itemCount, items, name, steps, wasAdmin } = plan;
  const issued = items.flatMap(({ isKept, item }) => {
    const why = item?.isInUse ? ", because your access depends on it" : "";
    return item ? `  ${isKept ? "keep  " : "revoke"}  ${describeIssued(item)}${why}` : [];
  });
  const label = ({ kind, state }: OffboardingStep): string => {
    if (state === "done") return "done ";
    const isManual = state === "manual" || (state === "waiting" && usersSteps.includes(kind));
    return isManual ? "you  " : "swarm";
  };
  return toText([
    ...(issued.length > 0 ? [`Issued by ${name}, directly or indirectly:`, ...issued] : []),
    ...(itemCount > items.length ? [`  and ${itemCount - items.length} more`] : []),
    ...(wasAdmin && !hasBegun && itemCount === 0
      ? [`${name} has issued nothing that is valid.`]
      : []),
    ...steps.flatMap(({ detail, kind }) => (kind === "access" && detail) || []),
    "Steps:",
    ...steps.map((step) => `  ${label(step)}  ${step.summary}`),
  ]);
}

/** Lists the steps that wait for the user, and then the advice. */
export function formatUsersPart({ advice, steps }: Offboarding, widthMax: number): string {
  const toItem = (text: string, commands: readonly string[]): readonly string[] => [
    ...breakLines(text, widthMax - 4).map((line, index) => `  ${index === 0 ? "-" : " "} ${line}`),
    ...commands.map((command) => `      ${command}`),
  ];
  const manual = steps
    .filter(({ state }) => state === "manual")
    .flatMap(({ commands, detail, summary }) => toItem(`${summary}. ${detail}`, commands));
  const rest = advice.flatMap(({ commands, text }) => toItem(text, commands));
  const isLater = steps.some(({ state }) => state !== "done");
  const heading = `Only you can do the following${isLater ? ", after the steps above" : ""}. The swarm cannot check it:`;
  return toText([
    ...(manual.length > 0 ? ["", "Steps that wait for you:", ...manual] : []),
    ...(rest.length > 0 ? ["", heading, ...rest] : []),
  ]);
}

function toText(lines: readonly string[]): string {
  return lines.map((line) => `${toPrintable(line)}\n`).join("");
}
