import { accept } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import { beforeVariables, noComma } from "../../base/parse/commas.ts";
import {
  fillVariables,
  parseEnvironmentFile,
  parseFillableVariables,
  parseVariables,
  type Variable,
  variableName,
} from "../../base/parse/environment.ts";
import { detail } from "../../format/details.ts";
import { formatList } from "../../format/inspect-container.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { refuseLentPath } from "../../stack/loans/lent-paths.ts";
import { list } from "../flags/flag-records.ts";
import { type FindItems, partListSetting } from "./list-setting.ts";
import { asGiven, byName, changing, giving, type ListWords, replacing } from "./list-words.ts";
import { containerPart } from "./parts.ts";
import type { Setting } from "./setting.ts";

const words: ListWords<Variable, Variable> = {
  name: "env",
  noun: "environment variables",
  placeholder: "name=value",
  removalPlaceholder: "name",
  parse: parseFillableVariables,
  parseRemoval: byName(variableName),
  find: async (context, variables) => {
    const filled = fillVariables(variables, context.environment);
    tellMissing(context, filled);
    return filled;
  },
};

function tellMissing({ report }: CommandContext, variables: readonly Variable[]): void {
  const missing = variables.filter((variable) => !variable.includes("="));
  if (missing.length === 0) return;
  report({
    kind: "note",
    text: `these variables are not set in your shell and are not passed to the container: ${missing.join(", ")}`,
  });
}

/** The older comma-separated form, kept for existing scripts. Bare names are passed through unchanged. */
const older: ListWords<Variable, Variable> = { ...words, parse: parseVariables, find: asGiven };
const commas = beforeVariables;

const replaces = (added: Variable, old: Variable): boolean =>
  variableName(added) === variableName(old);

/** Applied first, so that the other flags override it. */
export const envFile: Setting = partListSetting(containerPart, "env", {
  replaces,
  spellings: [
    {
      key: "envFile",
      uses: ["create"],
      does: "add",
      flag: {
        ...list<FindItems<Variable>>(
          "file",
          "read environment variables from a file, one per line",
          (paths) => accept((context) => readEnvironmentFiles(context, paths)),
        ),
        commas: noComma,
      },
    },
  ],
});

export const env: Setting = partListSetting(containerPart, "env", {
  replaces,
  isCommon: true,
  spellings: [
    giving(words, { key: "e", summary: "set an environment variable" }),
    {
      ...giving(older, { summary: "like -e, but accepts a list: A=1,B=2", commas }),
      isSwarmkits: true,
    },
    replacing(older, { summary: "replace all environment variables: A=1,B=2", commas }),
    ...changing(words),
  ],
  toDetails: (all, depth) => detail(depth, "Env", formatList(all)),
});

/** Reads variables from env files. Later definitions override earlier ones. Throws CliError for an invalid file. */
async function readEnvironmentFiles(
  context: CommandContext,
  paths: readonly string[] = [],
): Promise<readonly Variable[]> {
  let variables: readonly Variable[] = [];
  for (const path of paths) {
    await refuseLentPath(context, path);
    const parsed = parseEnvironmentFile(await context.readInput(path, "env-file"));
    if (!parsed.ok) {
      const what = `cannot use ${path === "-" ? "standard input" : path} for --env-file`;
      throw new CliError("failed", { what, why: parsed.why, remedy: parsed.remedy });
    }
    // As in Docker, a bare name takes its value from the user's environment and is dropped if unset.
    const filled = fillVariables(parsed.value, context.environment);
    variables = mergeVariables(
      variables,
      filled.filter((variable) => variable.includes("=")),
    );
  }
  return variables;
}

/** Merges two lists of variables. The second list takes precedence. */
function mergeVariables(
  first: readonly Variable[],
  second: readonly Variable[],
): readonly Variable[] {
  const names = new Set(second.map(variableName));
  return [...first.filter((variable) => !names.has(variableName(variable))), ...second];
}
