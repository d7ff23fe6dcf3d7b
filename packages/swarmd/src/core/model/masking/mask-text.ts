// Replaces secrets and environment values in a text with `***`. All matches are found in the original text before any
// is replaced, so overlapping values cannot hide each other.
import { type Pieces, toPieces } from "./sensitive-pieces.ts";
import { matchBytesMin, type Span, TextIndex } from "./text-index.ts";
import {
  ellipsis,
  toDecodedViews,
  toPlainView,
  toStableBytes,
  toStableView,
  type View,
} from "./text-views.ts";

/** Bounds the work. A longer text is truncated. The engine keeps 4,096 bytes of a health check's output. */
export const maskedLengthMax = 8192;
/** Any part of a secret with this length is masked. */
const secretWindowBytes = 8;
/** Longer for environment values, which share parts such as `/var/lib/` with ordinary errors. */
const valueWindowBytes = 16;
const mask = "***";

export interface MaskRules {
  readonly secrets: readonly Uint8Array[];
  /** Each has the form `NAME=VALUE`. */
  readonly variables?: readonly string[];
  /** A global pattern. A value that lies inside one of its matches is a coincidence, and is not masked. */
  readonly phrases?: RegExp;
  /** Like `phrases`, but only for environment values. */
  readonly names?: readonly string[];
}

export type Masker = (text: string, rules: MaskRules) => string;

/** Masks whole values, their lines and their long parts, even if they are quoted, encoded or truncated. */
export function maskText(text: string, rules: MaskRules): string {
  return maskWith(text, rules, (plain) => {
    const views = toDecodedViews(plain);
    const [exact, stable] = [new TextIndex(views), new TextIndex(views.map(toStableView))];
    return (pieces, windowBytes) => {
      const found = new Set<readonly Span[]>();
      for (const piece of new Set(pieces)) {
        exact.search(piece, windowBytes, found);
        const bytes = toStableBytes(piece);
        // Otherwise a short value such as `tore` would match `to read`.
        const bytesMin = bytes === piece ? secretWindowBytes : matchBytesMin;
        if (bytes.length >= bytesMin) stable.search(bytes, windowBytes, found);
      }
      return [...found].flat();
    };
  });
}

/**
 * Masks only whole values and their lines, plain or in double quotes, and ignores values that are longer than any text.
 * This is cheap enough for a manager, which may receive thousands of errors at once.
 */
export function maskLiterals(text: string, rules: MaskRules): string {
  const isShort = ({ length }: { readonly length: number }): boolean => length <= maskedLengthMax;
  const secrets = rules.secrets.filter(isShort);
  const variables = rules.variables?.filter(isShort) ?? [];
  return maskWith(text, { ...rules, secrets, variables }, (plain) => (pieces) => {
    const forms = pieces.flatMap((piece) => {
      const json = JSON.stringify(piece).slice(1, -1);
      return [piece, json, json.replaceAll("\\u00", "\\x")];
    });
    return [...new Set(forms)].flatMap((form) => findInView(plain, form));
  });
}

type Search = (pieces: readonly string[], windowBytes: number) => readonly Span[];

function maskWith(whole: string, rules: MaskRules, prepare: (plain: View) => Search): string {
  if (whole === "") return whole;
  const pieces = toPieces(rules.secrets, rules.variables ?? []);
  if (isEmpty(pieces)) return whole;
  const isLong = whole.length > maskedLengthMax;
  const text = isLong ? `${whole.slice(0, maskedLengthMax).toWellFormed()}${ellipsis}` : whole;
  const plain = toPlainView(text);
  const search = prepare(plain);
  const words = pieces.words
    .flatMap((word) => findInView(plain, word))
    .filter(([start, end]) => !/[a-z\d]/i.test(text.charAt(start - 1) + text.charAt(end)));
  const secrets = merge([...search(pieces.secrets, secretWindowBytes), ...words]);
  const values = merge(search(pieces.values, valueWindowBytes));
  if (secrets.length + values.length === 0) return text;
  const phrases = [...(rules.phrases === undefined ? [] : text.matchAll(rules.phrases))].map(
    ({ 0: phrase, index }): Span => [index, index + phrase.length],
  );
  const names = (rules.names ?? []).flatMap((name) => findAll(text, name));
  const masked = merge([
    ...selectOutside(text, secrets, phrases),
    ...selectOutside(text, values, [...phrases, ...names]),
  ]);
  const kept = masked.map(([start], index) => text.slice(masked[index - 1]?.[1] ?? 0, start));
  return [...kept, text.slice(masked.at(-1)?.[1] ?? 0)].join(mask);
}

function isEmpty({ secrets, words, values }: Pieces): boolean {
  return secrets.length + words.length + values.length === 0;
}

/** Includes overlapping occurrences. */
function findAll(text: string, part: string): readonly Span[] {
  const spans: Span[] = [];
  if (part === "") return spans;
  for (let start = text.indexOf(part); start >= 0; start = text.indexOf(part, start + 1)) {
    spans.push([start, start + part.length]);
  }
  return spans;
}

function findInView({ bytes, starts, ends }: View, part: string): readonly Span[] {
  return findAll(bytes, part).map(([start, end]) => [starts[start] ?? 0, ends[end - 1] ?? 0]);
}

/** Sorts the spans, and joins those that overlap or touch. */
function merge(spans: readonly Span[]): readonly Span[] {
  const merged: [number, number][] = [];
  for (const [start, end] of spans.toSorted(([left], [right]) => left - right)) {
    const last = merged.at(-1);
    if (last === undefined || start > last[1]) merged.push([start, end]);
    else last[1] = Math.max(last[1], end);
  }
  return merged;
}

/** Returns the spans that no kept span contains, without the white space at their ends. */
function selectOutside(
  text: string,
  spans: readonly Span[],
  kept: readonly Span[],
): readonly Span[] {
  return spans
    .map(([start, end]): Span => {
      const part = text.slice(start, end);
      return [end - part.trimStart().length, start + part.trimEnd().length];
    })
    .filter(
      ([start, end]) => start < end && !kept.some(([from, to]) => from <= start && end <= to),
    );
}
