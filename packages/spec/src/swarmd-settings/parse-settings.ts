// Parses swarmd's settings file, which contains comments and one `NAME = VALUE` flag per line.
//
// Error messages never include a value, and include a name only if it is short, because a line may be a pasted token.
import { suggest } from "../parse/index.ts";

/** A flag that the file may set. */
export interface KnownSetting {
  /** The flag name without leading hyphens. */
  readonly name: string;
  readonly kind: "value" | "values" | "switch";
}

export interface Setting {
  readonly name: string;
  /** `true` or `false` for a boolean flag. */
  readonly value: string;
  /** The line number, starting at 1. */
  readonly line: number;
}

export type SettingsOutcome =
  | { readonly ok: true; readonly settings: readonly Setting[] }
  | { readonly ok: false; readonly line: number; readonly why: string };

/** Every flag name fits in this length, and every token and key exceeds it. */
const nameCharactersMax = 30;

export function parseSettings(content: string, known: readonly KnownSetting[]): SettingsOutcome {
  const kinds = new Map(known.map(({ name, kind }) => [name, kind]));
  const lines = new Map<string, number>();
  const settings: Setting[] = [];
  for (const [index, given] of content.split(/\r\n|\r|\n/).entries()) {
    const line = index + 1;
    const trimmed = given.trim();
    if (trimmed === "" || trimmed.startsWith("#")) continue;
    const [before = "", ...after] = trimmed.split("=");
    const name = before.trim();
    const kind = kinds.get(name);
    const text = after.length === 0 ? undefined : after.join("=").trim();
    const value = kind === "switch" ? text?.toLowerCase() : text;
    const why =
      kind === undefined
        ? refuseName(name, value, [...kinds.keys()])
        : (refuseValue(name, value, kind) ?? refuseSecond(name, kind, lines.get(name)));
    if (why !== undefined) return { ok: false, line, why };
    lines.set(name, line);
    settings.push({ name, value: value ?? "", line });
  }
  return { ok: true, settings };
}

function refuseName(name: string, value: string | undefined, names: readonly string[]): string {
  const [word = ""] = name.split(/[\s:]/, 1);
  const plain = word.replace(/^-+/, "").toLowerCase();
  if (names.includes(plain)) {
    const isLarge = word !== word.toLowerCase();
    const how = isLarge ? ", in lowercase" : word === plain ? "" : ", without hyphens";
    return `write ${plain} = VALUE${how}`;
  }
  const isShown = /^[\x21-\x7e]+$/.test(word) && word.length <= nameCharactersMax;
  const meant = isShown ? suggest(plain, names) : undefined;
  if (meant !== undefined) return `unknown flag "${word}": did you mean ${meant}?`;
  if (value === undefined) return "invalid line; use FLAG = VALUE, or start a comment with #";
  const what = isShown ? `unknown flag "${word}"` : "unknown flag";
  return `${what}: see swarmd --help, and omit the hyphens before the name`;
}

/** Checks the syntax of a value, independent of the flag's own validation. */
export function refuseValue(
  name: string,
  value: string | undefined,
  kind: KnownSetting["kind"],
): string | undefined {
  const form = `${name} = ${kind === "switch" ? "true" : "VALUE"}`;
  if (value === undefined) return `${name} has no value: write ${form}`;
  if (value === "") return `${name} has no value: write ${form}, or remove the line`;
  if (kind === "switch" && value !== "true" && value !== "false") {
    return `${name} is a boolean setting: write ${name} = true, or remove the line`;
  }
  // Also matches typographic quotes.
  if (/^["'\u2018\u2019\u201c-\u201e]|["'\u2018\u2019\u201c-\u201e]$/.test(value))
    return `write the value of ${name} without quotes`;
  if (/\s#/.test(value))
    return `the value of ${name} contains a comment: move the comment to its own line`;
  if (/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(value)) {
    return `the value of ${name} contains an invisible character: retype it`;
  }
  return undefined;
}

/** Rejects a repeated setting, which would otherwise silently replace the first. */
function refuseSecond(
  name: string,
  kind: KnownSetting["kind"],
  before: number | undefined,
): string | undefined {
  if (kind === "values" || before === undefined) return undefined;
  const remedy =
    name === "join-addr"
      ? "list all addresses on one line, separated by commas"
      : "remove one of them";
  return `${name} is already set on line ${before}; ${remedy}`;
}
