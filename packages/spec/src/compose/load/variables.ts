// The variables of a project: those of the user's shell, then those of files such as `.env`.
import { invalidEncoding } from "../source/encoding.ts";
import { parseEnvFile } from "../source/env-file.ts";
import type { Lookup } from "../source/interpolate.ts";
import type { Problems } from "../source/problems.ts";
import type { Loading } from "./files.ts";
import { readIfThere, readNeeded } from "./files.ts";

export class Variables {
  readonly lookup: Lookup;

  constructor(lookup: Lookup) {
    this.lookup = lookup;
  }

  /** These and others. Where both have a variable, these win. */
  with(others: Lookup): Variables {
    return new Variables((name) => this.lookup(name) ?? others(name));
  }

  /** These and one more, which wins. */
  set(name: string, value: string): Variables {
    return new Variables((wanted) => (wanted === name ? value : this.lookup(wanted)));
  }
}

interface Context {
  readonly variables: Variables;
  readonly problems: Problems;
}

/** The variables of some files. Where two have the same variable, the later file wins. */
export function* readVariableFiles(
  paths: readonly string[],
  { variables, problems }: Context,
): Loading<Lookup> {
  const files = new Map<string, VariableFile>();
  const found: Lookup = (name) => files.get(name)?.lookup(name);
  for (const path of paths) {
    const what = `${path} cannot be used for variables`;
    const text = yield* readNeeded(path, { problems, what });
    if (text === undefined) continue;
    const file = parseVariables({ path, text }, variables.with(found).lookup, problems);
    for (const name of file.names) files.set(name, file);
  }
  return found;
}

/** The variables of `.env` in a folder, if there is one. */
export function* readDotEnv(folder: string, { variables, problems }: Context): Loading<Lookup> {
  const path = `${folder === "/" ? "" : folder}/.env`;
  const text = (yield* readIfThere(path, problems)) ?? "";
  return parseVariables({ path, text }, variables.lookup, problems).lookup;
}

export interface VariableFile {
  readonly names: readonly string[];
  /** Reports a value that is not valid UTF-8. A variable that nothing uses may have one. */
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
    problems.refuse(placeAt(line), { what: "the file's variables cannot be used", why, remedy });
    return { names: [], lookup: () => undefined };
  }
  const { variables, lines, unset } = parsed;
  for (const { name, line } of unset) {
    problems.warn(placeAt(line), {
      what: `variable ${name} is not set`,
      why: "nothing stands in its place",
      remedy: `set it, or write $$${name} for the text`,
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
