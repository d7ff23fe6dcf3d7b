// The commands for the variables that the swarm stores for a stack.
import { suggest } from "@swarmkit/spec/parse";
import { CliError, usageError } from "../../base/errors.ts";
import { decodeText, notText } from "../../base/parse/decode-text.ts";
import { parseText } from "../../base/parse/text.ts";
import { confirmRemoval, type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import { type FormatFlags, formatFlags, writeList } from "../../cli/print/output-flags.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { tellSwarm } from "../../operations/name-swarm.ts";
import { printFindings } from "../../operations/print-findings.ts";
import {
  findStoredProject,
  listVariables,
  removeAllVariables,
  removeVariables,
  setVariables,
} from "../../stack/stored/variables.ts";
import { findStackServices } from "./find-stack.ts";
import { findNamedStack, type StackFlag, stackFlag } from "./named-stack.ts";

interface ChangeFlags extends StackFlag {
  readonly for: string;
}

const changeFlags: FlagRecords<ChangeFlags> = {
  ...stackFlag,
  for: {
    kind: "value",
    placeholder: "path",
    summary: "the env_file that the variables belong to, from the project directory",
    parse: parseText,
  },
};

export const stackEnvLs: AnyCommand = defineCommand<
  FormatFlags & StackFlag & { readonly quiet: boolean; readonly showValues: boolean }
>({
  summary: "List a stack's stored variables",
  flags: {
    ...stackFlag,
    showValues: { kind: "switch", summary: "also print the values, which is audited" },
    quiet: { kind: "switch", short: "q", summary: "print only names" },
    ...formatFlags,
  },
  async run(context, { flags }) {
    const revealsValues = flags.showValues === true;
    const stack = await findNamedStack(context, flags);
    const variables = (await listVariables(context.client, stack, { revealsValues }))
      .filter(({ isRemoved }) => !isRemoved)
      .sort(
        (left, right) => left.file.localeCompare(right.file) || left.name.localeCompare(right.name),
      );
    await writeList(context, flags, {
      objects: variables.map(({ author, file, name, updatedAt, value }) => ({
        name,
        file,
        updatedAt: new Date(toMs(updatedAt)).toISOString(),
        author,
        ...(revealsValues && { value }),
      })),
      makeTable: () => ({
        columns: ["Name", "File", "Updated", "Author", ...(revealsValues ? ["Value"] : [])],
        rows: variables.map(({ author, file, name, updatedAt, value }) => [
          name,
          file,
          formatRelative(toMs(updatedAt), context.nowMs),
          author,
          ...(revealsValues ? [value] : []),
        ]),
      }),
    });
  },
});

export const stackEnvSet: AnyCommand = defineCommand<ChangeFlags & { readonly stdin: boolean }>({
  summary: "Store variables for a stack's next deployments",
  examples: [
    ["Set a variable of the project in this directory", "swarmctl stack env set LOG_LEVEL=debug"],
    ["Keep a value out of the shell's history", "swarmctl stack env set --stdin API_KEY < key.txt"],
  ],
  argument: { name: "name[=value]", isVariadic: true },
  flags: {
    ...changeFlags,
    stdin: { kind: "switch", summary: "read one variable's value from standard input" },
  },
  async run(context, { flags, names }) {
    const stack = await findNamedStack(context, flags);
    const values = flags.stdin ? await readValue(context, names) : parseValues(context, names);
    tellSwarm(context, `Stack ${stack}`);
    const known = await setVariables(context.client, stack, values, toFile(flags.for));
    await tellNextStep(context, stack, [...values.keys()], known);
  },
});

export const stackEnvRm: AnyCommand = defineCommand<
  ChangeFlags & YesFlag & { readonly all: boolean }
>({
  summary: "Remove stored variables from a stack",
  moreArguments: [{ name: "name", isVariadic: true }],
  flags: {
    ...changeFlags,
    all: { kind: "switch", summary: "remove all variables of the stack that -p names" },
    ...yesFlag,
  },
  async run(context, { flags, more: names }) {
    const isAll = flags.all === true;
    if (isAll ? names.length > 0 || flags.for || !flags.projectName : names.length === 0)
      throw usageError(
        "nothing was removed",
        "either the names of variables, or --all and the stack's name, are required",
        "write 'stack env rm NAME...' or 'stack env rm --all -p STACK'",
      );
    const stack = await findNamedStack(context, flags);
    tellSwarm(context, `Stack ${stack}`);
    if (flags.yes !== true) await confirmRemoval(context, isAll ? ["all variables"] : names);
    if (isAll) return await removeAllVariables(context.client, stack);
    await removeVariables(context.client, stack, names, toFile(flags.for));
    await tellNextStep(context, stack, names);
  },
});

/** As in `docker run --env`, a name alone takes its value from the shell. */
function parseValues(
  { environment }: CommandContext,
  pairs: readonly string[],
): ReadonlyMap<string, string> {
  const entries = pairs.map((pair, index): readonly [string, string] => {
    const end = pair.indexOf("=");
    const value = end === -1 ? new Map(Object.entries(environment)).get(pair) : pair.slice(end + 1);
    if (value !== undefined) return [end === -1 ? pair : pair.slice(0, end), value];
    // The argument may be a value that was meant for the name before it.
    throw usageError(
      `argument ${index + 1} has no value`,
      "it is neither NAME=VALUE nor a variable of your shell",
      "write NAME=VALUE, or use --stdin",
    );
  });
  return new Map(entries);
}

async function readValue(
  context: CommandContext,
  [name = "", ...others]: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  if (others.length > 0 || name.includes("="))
    throw usageError("--stdin sets one variable", "its value is the input", "give only its name");
  const text = decodeText(await context.readInput("-", "env-file"));
  const what = `cannot set ${name}`;
  if (text === undefined) throw new CliError("failed", { what, ...notText });
  const value = text.replace(/\r?\n$/, "");
  if (value !== "") return new Map([[name, value]]);
  // A command that has failed earlier in the pipe must not clear a password.
  const remedy = `check the input, or write ${name}= for an empty value`;
  throw new CliError("failed", { what, why: "standard input is empty", remedy });
}

function toFile(path: string | undefined): string | undefined {
  return path?.replaceAll("\\", "/").replace(/^\.\//, "");
}

/** A misspelled name or stack would otherwise look like a completed change of a password. */
async function tellNextStep(
  context: CommandContext,
  stack: string,
  names: readonly string[],
  known: readonly string[] = names,
): Promise<void> {
  const warn = (reason: string, remedy: string): void =>
    printFindings(context, [{ reason, remedy }]);
  context.write(names.map((name) => `${name}\n`).join(""));
  if ((await findStackServices(context, stack)).length === 0)
    return warn(
      `stack ${stack} is not deployed, so no service changes`,
      "'swarmctl stack ls' lists the stacks",
    );
  for (const name of names.filter((it) => !known.includes(it))) {
    const near = suggest(name, known);
    warn(
      `${name} is new, and has no effect unless the stack's files use it`,
      near ? `did you mean ${near}?` : "",
    );
  }
  const { isOutdated, versions } = await findStoredProject(context.client, stack);
  const how =
    isOutdated || versions.length === 0
      ? "from the project's directory"
      : `such as 'swarmctl stack deploy --stored ${stack}'`;
  context.tell(`Note: the services change with the next deployment, ${how}\n`);
}
