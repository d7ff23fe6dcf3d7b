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

interface Context {
  readonly variables: Variables;
  readonly problems: Problems;
  readonly budget: Budget;
}

/** Reads variables from several files. Later files take precedence. */
export function* readVariableFiles(
  paths: readonly string[],
  { variables, problems, budget }: Context,
): Loading<VariableFile> {
  const files = new Map<string, VariableFile>();
  const found: Lookup = (name) => files.get(name)?.lookup(name);
  for (const path of paths) {
    const what = `${path} cannot be used as an env file`;
    const text = yield* readNeeded(path, { problems, what });
    if (text === undefined) continue;
    const file = parseVariables({ path, text }, either(variables.lookup, found), problems);
    budget.spendVariables(file.names.length, path);
    for (const name of file.names) files.set(name, file);
  }
  return { names: [...files.keys()], lookup: found };
}

/** Reads the `.env` file in a directory, if it exists. */
export function* readDotEnv(
  folder: string,
  { variables, problems, budget }: Context,
): Loading<VariableFile> {
  const path = joinPath(folder, ".env");
  const text = (yield* readIfThere(path, problems)) ?? "";
  const { names, lookup } = parseVariables({ path, text }, variables.lookup, problems);
  budget.spendVariables(names.length, path);
  return { names, lookup };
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
): VariableFile {
  const parsed = parseEnvFile(text, outer);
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
