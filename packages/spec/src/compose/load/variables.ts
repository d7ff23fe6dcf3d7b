// A project's variables, which come from the user's environment and then from files such as `.env`.
import { invalidEncoding } from "../source/encoding.ts";
import { parseEnvFile } from "../source/env-file.ts";
import type { Lookup } from "../source/interpolate.ts";
import { joinPath } from "../source/paths.ts";
import type { Problems } from "../source/problems.ts";
import type { Budget } from "../source/size.ts";
import type { Loading } from "./files.ts";
import { readIfThere, readNeeded } from "./files.ts";

export class Variables {
  readonly lookup: Lookup;
  /** Defined only on Windows. */
  readonly lookupAnyCase: Lookup | undefined;

  constructor(lookup: Lookup, lookupAnyCase?: Lookup) {
    this.lookup = lookup;
    this.lookupAnyCase = lookupAnyCase;
  }

  static fromEnvironment(
    environment: Readonly<Record<string, string | undefined>>,
    isWindows: boolean,
  ): Variables {
    // `process.env` itself ignores case on Windows.
    const values = new Map(Object.entries(environment));
    const lookup: Lookup = (name) => values.get(name);
    return new Variables(
      lookup,
      isWindows ? ignoreCase({ names: [...values.keys()], lookup }) : undefined,
    );
  }

  /** As in Compose, only interpolation in YAML ignores case, and an exact match from any source comes first. */
  readonly substitute: Lookup = (name) => this.lookup(name) ?? this.lookupAnyCase?.(name);

  /** Adds fallback variables. Existing variables take precedence. */
  with(others: VariableFile): Variables {
    const anyCase = this.lookupAnyCase && either(this.lookupAnyCase, ignoreCase(others));
    return new Variables(either(this.lookup, others.lookup), anyCase);
  }

  /** Sets one variable, overriding any existing value. */
  set(name: string, value: string): Variables {
    return new Variables(
      (wanted) => (wanted === name ? value : this.lookup(wanted)),
      this.lookupAnyCase,
    );
  }
}

function either(first: Lookup, second: Lookup): Lookup {
  return (name) => first(name) ?? second(name);
}

function ignoreCase({ names, lookup }: VariableFile): Lookup {
  const spellings = new Map(names.map((name) => [name.toLowerCase(), name]));
  return (name) => lookup(spellings.get(name.toLowerCase()) ?? name);
}

/** What the swarm has of the env files that services and includes name. */
export interface StoredEnvFiles {
  /** Whether the file may be missing. */
  has(path: string): boolean;
  /** For the names in the file's values. Those values count as the user's own, so they must not contain a deployer's. */
  guard(lookup: Lookup, path: string): Lookup;
  /** Adds the stored variables that the file lacks. */
  fill(path: string, own: VariableFile): VariableFile;
}

interface Context {
  readonly variables: Variables;
  readonly problems: Problems;
  readonly budget: Budget;
  /** Set for the project's own files, whose values can refer to stored variables. */
  readonly fallBack?: Lookup;
  /** Set for the files of an include, which are stored one by one. */
  readonly stored?: StoredEnvFiles;
}

/** Reads variables from several files. Later files take precedence. */
export function* readVariableFiles(
  paths: readonly string[],
  context: Context,
): Loading<VariableFile> {
  const { variables, problems, stored } = context;
  const files = new Map<string, VariableFile>();
  const found: Lookup = (name) => files.get(name)?.lookup(name);
  for (const path of paths) {
    const what = `${path} cannot be used as an env file`;
    const text = stored?.has(path)
      ? ((yield* readIfThere(path, problems)) ?? "")
      : yield* readNeeded(path, { problems, what });
    if (text === undefined) continue;
    const file = toVariableFile({ path, text }, either(variables.lookup, found), context);
    for (const name of file.names) files.set(name, file);
  }
  return { names: [...files.keys()], lookup: found };
}

/** Reads the `.env` file in a directory, if it exists. */
export function* readDotEnv(folder: string, context: Context): Loading<VariableFile> {
  const path = joinPath(folder, ".env");
  const text = (yield* readIfThere(path, context.problems)) ?? "";
  return toVariableFile({ path, text }, context.variables.lookup, context);
}

function toVariableFile(
  source: { readonly path: string; readonly text: string },
  outer: Lookup,
  { budget, fallBack, problems, stored }: Context,
): VariableFile {
  const { path } = source;
  const file = parseVariables(source, stored?.guard(outer, path) ?? outer, problems, fallBack);
  budget.spendVariables(file.names.length, path);
  return stored?.fill(path, file) ?? file;
}

export interface VariableFile {
  readonly names: readonly string[];
  /** Reports an error if the value is not valid UTF-8. Unused variables are not checked. */
  readonly lookup: Lookup;
}

export function parseVariables(
  { path, text }: { readonly path: string; readonly text: string },
  outer: Lookup,
  problems: Problems,
  fallBack?: Lookup,
): VariableFile {
  const parsed = parseEnvFile(text, outer, fallBack);
  const placeAt = (line = 1) => ({ file: path, line, column: 1 });
  if (!parsed.ok) {
    const { line, why, remedy } = parsed;
    problems.refuse(placeAt(line), { what: "the env file cannot be used", why, remedy });
    return { names: [], lookup: () => undefined };
  }
  const { variables, lines, unset } = parsed;
  for (const { name, line } of unset) {
    problems.warn(placeAt(line), {
      isUnsetVariable: true,
      variable: name,
      what: `variable ${name} is not set`,
      why: "it defaults to an empty string",
      remedy: `set it, or use $$${name} for a literal dollar sign`,
    });
  }
  const hasInvalidBytes = !text.isWellFormed();
  const lookup: Lookup = (name) => {
    const value = variables.get(name);
    if (hasInvalidBytes && value?.isWellFormed() === false) {
      const what = `variable ${name} cannot be used`;
      problems.refuse(placeAt(lines.get(name)), { what, ...invalidEncoding });
    }
    return value;
  };
  return { names: [...variables.keys()], lookup };
}
