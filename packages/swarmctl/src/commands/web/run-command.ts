import { CliError } from "../../base/errors.ts";
import { toCliError } from "../../client/report-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, flagName } from "../../operations/command/define-command.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { Failure } from "../../view-model/session.ts";
import { confine, directory } from "./confined-context.ts";

interface Invocation {
  readonly command: AnyCommand;
  readonly name: string;
  readonly subject: string;
  /** A flag that is empty or false is omitted. */
  readonly flags?: Readonly<Record<string, string | boolean>>;
  readonly files?: Readonly<Record<string, string>>;
}

export function toSteps(
  context: CommandContext,
  call: Invocation,
  summary: string,
): Pick<Change, "apply" | "plan" | "words"> {
  const flags = Object.entries(call.flags ?? {}).flatMap(([key, value]) =>
    value === true ? flagName(key) : value ? [flagName(key), value] : [],
  );
  return {
    words: [...call.name.split(" "), ...flags, call.subject],
    plan: async () => summary,
    apply: (onOutput) =>
      run(confine(context, call.files ?? {}, { tell: onOutput, write: onOutput }), call),
  };
}

/** Only the changes of objects identify the plan. The placement of tasks varies with the swarm's state. */
export async function dryRun(
  context: CommandContext,
  call: Invocation,
): Promise<{ readonly fields: readonly string[]; readonly resolved: string }> {
  const dry = { ...call, flags: { ...call.flags, dryRun: true } };
  const fields = await capture(context, call.files ?? {}, (own) => run(own, dry), true);
  return { fields, resolved: fields.filter((line) => /^[-+~] /.test(line)).join() };
}

/** Returns the lines of standard output. A failure carries the diagnostics, which can name further errors. */
export async function capture(
  context: CommandContext,
  files: Readonly<Record<string, string>>,
  work: (context: CommandContext) => Promise<void>,
  passesNotes: boolean,
): Promise<readonly string[]> {
  const [written, told]: [string[], string[]] = [[], []];
  const outputs = { write: (it: string) => written.push(it), tell: (it: string) => told.push(it) };
  await work(confine(context, files, outputs)).catch((error: unknown) => {
    const { kind, parts } = toCliError(error, "the plan");
    const failure: Failure = {
      ...parts,
      what: parts.what.replaceAll(`${directory}/`, ""),
      output: told.join(""),
    };
    throw new CliError(kind, failure);
  });
  // The user has not seen the names of these files.
  const notes = told.filter((text) => !text.startsWith("Using compose.yaml"));
  if (passesNotes) for (const text of notes) context.tell(text);
  return written.join("").split("\n").filter(Boolean);
}

function run(context: CommandContext, { command, flags = {}, subject }: Invocation): Promise<void> {
  const values = Object.entries(flags)
    .filter(([, value]) => value)
    .map(([key, value]) => [key, command.flags[key]?.kind === "list" ? [value] : value]);
  return command.run(context, {
    names: [subject],
    more: command.argument ? [] : [subject],
    flags: Object.fromEntries(values),
  });
}
