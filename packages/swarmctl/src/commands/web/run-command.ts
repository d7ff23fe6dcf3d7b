// Runs a command for the page, in a confined context.
import { CliError, usageError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, flagName } from "../../operations/command/define-command.ts";
import type { Change } from "../../ui/session/changes.ts";
import { type Step, stepsOf } from "../../view-model/steps.ts";
import { confine, directory } from "./confined-context.ts";

type FlagValue = string | boolean | readonly string[];

interface Invocation {
  readonly command: AnyCommand;
  readonly name: string;
  /** The command's arguments. */
  readonly subject: string | readonly string[];
  /** A flag that is empty or false is omitted. */
  readonly flags?: Readonly<Record<string, FlagValue>>;
  readonly files?: Readonly<Record<string, string>>;
}

export function toSteps(
  context: CommandContext,
  call: Invocation,
  summary: string,
): Pick<Change, "apply" | "plan" | "words"> {
  const flags = listFlags(call).flatMap(([key, texts]) =>
    texts === true ? flagName(key) : texts.flatMap((text) => [flagName(key), text]),
  );
  return {
    words: [...call.name.split(" "), ...flags, ...[call.subject].flat()],
    plan: async () => summary,
    apply: () => run(context, call),
  };
}

/** Only the changes of objects identify the plan. The placement of tasks varies with the swarm's state. */
export async function dryRun(
  context: CommandContext,
  call: Invocation,
): Promise<{ readonly resolved: string }> {
  const changes: Step[] = [];
  const report: CommandContext["report"] = (steps) => {
    changes.push(...stepsOf([steps].flat(), "change"));
    context.report(steps);
  };
  await run({ ...context, report }, { ...call, flags: { ...call.flags, dryRun: true } });
  return { resolved: JSON.stringify(changes) };
}

/** `files` has the texts that the user has entered. The user has never seen their directory, so no error names it. */
export async function runConfined<Result>(
  context: CommandContext,
  files: Readonly<Record<string, string>>,
  work: (context: CommandContext) => Promise<Result>,
): Promise<Result> {
  return await work(confine(context, files)).catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
    const what = error.parts.what.replaceAll(`${directory}/`, "");
    throw new CliError(error.kind, { ...error.parts, what }, { cause: error.cause });
  });
}

async function run(context: CommandContext, call: Invocation): Promise<void> {
  const { command, files = {}, subject } = call;
  const words = [subject].flat();
  const [first = "", ...rest] = words;
  const flags = Object.fromEntries(
    listFlags(call).map(([key, texts]) => [key, texts === true || parseFlag(command, key, texts)]),
  );
  const isVariadic = command.argument?.isVariadic === true;
  const more = isVariadic ? [] : command.argument ? rest : words;
  await runConfined(context, files, (own) =>
    command.run(own, { names: isVariadic ? [first, ...rest] : [first], more, flags }),
  );
}

function listFlags({ flags = {} }: Invocation): (readonly [string, true | readonly string[]])[] {
  return Object.entries(flags).flatMap(([key, value]) => {
    const texts = typeof value === "boolean" ? value : [value].flat().filter(Boolean);
    return texts === true || (texts && texts.length > 0) ? [[key, texts] as const] : [];
  });
}

function parseFlag({ flags }: AnyCommand, key: string, texts: readonly string[]): unknown {
  const flag = flags[key];
  if (flag === undefined || flag.kind === "switch") throw new Error(`${key} takes no value`);
  const parsed = flag.kind === "list" ? flag.parse(texts, texts) : flag.parse(texts[0] ?? "");
  if (!parsed.ok) throw usageError(`invalid ${flagName(key)}`, parsed.why, parsed.remedy);
  return parsed.value;
}
