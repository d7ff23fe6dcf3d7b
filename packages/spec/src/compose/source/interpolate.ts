// Variable interpolation in Compose files: $NAME, ${NAME}, ${NAME:-default} and related forms.

/** Returns a variable's value, or undefined if it is not set. */
export type Lookup = (name: string) => string | undefined;

export type Interpolation =
  | {
      readonly ok: true;
      readonly text: string;
      /** Unset variables that were replaced with an empty string. */
      readonly unset: readonly string[];
    }
  | {
      readonly ok: false;
      readonly why: string;
      readonly remedy: string;
      readonly variable?: string | undefined;
    };

/** Maximum nesting of default values. */
const depthMax = 50;
/** How much interpolation may add to one value. This is more than twice the largest value a swarm stores, a config. */
const growthCharactersMax = 2 * 2 ** 20;

class BadVariable extends Error {
  readonly remedy: string;
  /** A required variable that is not set. */
  readonly variable: string | undefined;

  constructor(why: string, remedy: string, variable?: string) {
    super(why);
    this.variable = variable;
    this.remedy = remedy;
  }
}

export function interpolate(text: string, lookup: Lookup): Interpolation {
  if (!text.includes("$")) return { ok: true, text, unset: [] };
  const unset: string[] = [];
  try {
    return { ok: true, text: expand(text, { lookup, unset, depth: 0 }), unset };
  } catch (error) {
    if (!(error instanceof BadVariable)) throw error;
    return { ok: false, why: error.message, remedy: error.remedy, variable: error.variable };
  }
}

interface Scope {
  readonly lookup: Lookup;
  readonly unset: string[];
  /** The nesting depth of default values; 0 at the top level. */
  readonly depth: number;
}

/** Matches `$$`, `$NAME`, or the start of `${...}`. */
const variablePattern = /\$(?:(\$)|([_a-zA-Z][_a-zA-Z0-9]*)|(\{))/g;

function expand(text: string, scope: Scope): string {
  let result = "";
  let position = 0;
  const pattern = new RegExp(variablePattern);
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const [, dollar, name, brace] = match;
    result += text.slice(position, match.index);
    if (dollar !== undefined) result += "$";
    if (name !== undefined) result += readBare(name, scope);
    if (brace !== undefined) {
      const end = findClosing(text, match.index + 1);
      const inner = end === undefined ? undefined : text.slice(match.index + 2, end);
      if (end === undefined || inner === undefined) throw badForm(text.slice(match.index));
      result += expandBraces(inner, scope);
      pattern.lastIndex = end + 1;
    }
    position = pattern.lastIndex;
    if (result.length > position + growthCharactersMax) {
      const why = `variables add more than ${growthCharactersMax / 2 ** 20} MiB to the value`;
      throw new BadVariable(why, "use shorter variables");
    }
  }
  return result + text.slice(position);
}

/** Finds the brace that closes the one at `start`. */
function findClosing(text: string, start: number): number | undefined {
  let depth = 0;
  for (let at = start; at < text.length; at += 1) {
    if (text[at] === "{") depth += 1;
    else if (text[at] === "}") depth -= 1;
    if (depth === 0) return at;
  }
  return undefined;
}

function badForm(text: string): BadVariable {
  const shown = text.length > 40 ? `${text.slice(0, 40)}…` : text;
  return new BadVariable(
    `"${shown}" is not a valid variable reference`,
    "use $$ for a literal dollar sign",
  );
}

/**
 * An unset `$NAME` inside a default is an error: password hashes contain text like `$abc`, which would silently vanish.
 */
function readBare(name: string, { lookup, unset, depth }: Scope): string {
  const value = lookup(name);
  if (value !== undefined) return value;
  if (depth > 0) {
    const why = `a default value contains $${name}, but variable ${name} is not set`;
    throw new BadVariable(why, `use $$${name} for literal text, or \${${name}-} for a variable`);
  }
  unset.push(name);
  return "";
}

function expandBraces(inner: string, scope: Scope): string {
  const match = /^([_a-zA-Z][_a-zA-Z0-9]*)(?:(:?[-?+])(.*))?$/.exec(inner);
  if (match === null || scope.depth >= depthMax) throw badForm(`\${${inner}}`);
  const [, name = "", operator = "", word = ""] = match;
  const value = scope.lookup(name);
  const hasValue = value !== undefined && !(operator.startsWith(":") && value === "");
  const expandWord = (): string => expand(word, { ...scope, depth: scope.depth + 1 });
  switch (operator.at(-1)) {
    case "-":
      return hasValue ? value : expandWord();
    case "+":
      return hasValue ? expandWord() : "";
    case "?": {
      if (hasValue) return value;
      const reason = expandWord().trim();
      const why = `variable ${name} is ${value === undefined ? "not set" : "empty"}`;
      const remedy = `set it in your shell, or in .env`;
      throw new BadVariable(
        reason === "" ? why : `${why} (${reason})`,
        remedy,
        value === undefined ? name : undefined,
      );
    }
    default:
      if (value === undefined) scope.unset.push(name);
      return value ?? "";
  }
}
