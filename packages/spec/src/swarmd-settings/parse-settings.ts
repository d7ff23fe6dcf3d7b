// The text of swarmd's settings file: a flag on each line, `NAME = VALUE`, and comments.
//
// Refusals never repeat a value, and names only if they are short: a line may be a token that was pasted alone.
import { suggest } from "../words/index.ts";

/** A flag that a line may set. */
export interface KnownSetting {
  /** Without hyphens in front. */
  readonly name: string;
  readonly kind: "value" | "values" | "switch";
}

export interface Setting {
  readonly name: string;
  /** `true` or `false` for a switch. */
  readonly value: string;
  /** From 1. */
  readonly line: number;
}

export type SettingsOutcome =
  | { readonly ok: true; readonly settings: readonly Setting[] }
  | { readonly ok: false; readonly line: number; readonly why: string };

/** No flag's name is longer, and every token and key is. */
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
    const how = isLarge ? ", in small letters" : word === plain ? "" : ", without hyphens";
    return `write ${plain} = VALUE${how}`;
  }
  const isShown = /^[\x21-\x7e]+$/.test(word) && word.length <= nameCharactersMax;
  const meant = isShown ? suggest(plain, names) : undefined;
  if (meant !== undefined) return `there is no flag "${word}": did you mean ${meant}?`;
  if (value === undefined) return "this is no setting: write FLAG = VALUE, or # before a comment";
  const what = isShown ? `there is no flag "${word}"` : "there is no such flag";
  return `${what}: see swarmd --help, and leave out the hyphens before the name`;
}

/** Why a line cannot have this value, whatever the flag makes of it. */
export function refuseValue(
  name: string,
  value: string | undefined,
  kind: KnownSetting["kind"],
): string | undefined {
  const form = `${name} = ${kind === "switch" ? "true" : "VALUE"}`;
  if (value === undefined) return `${name} has no value: write ${form}`;
  if (value === "") return `${name} has no value: write ${form}, or leave the line out`;
  if (kind === "switch" && value !== "true" && value !== "false") {
    return `${name} is a switch: write ${name} = true, or leave the line out`;
  }
  // Typographic ones, too.
  if (/^["'\u2018\u2019\u201c-\u201e]|["'\u2018\u2019\u201c-\u201e]$/.test(value))
    return `write the value of ${name} without quotes`;
  if (/\s#/.test(value)) return `a comment is on a line of its own: take it out of ${name}`;
  if (/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(value)) {
    return `the value of ${name} has an invisible character: type it anew`;
  }
  return undefined;
}

/** The second would silently replace the first. */
function refuseSecond(
  name: string,
  kind: KnownSetting["kind"],
  before: number | undefined,
): string | undefined {
  if (kind === "values" || before === undefined) return undefined;
  const remedy = name === "join-addr" ? "give all addresses on one, with commas" : "leave one out";
  return `${name} is on line ${before} already: ${remedy}`;
}
