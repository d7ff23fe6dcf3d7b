// Scans a YAML document before it is parsed. It builds no tree, so it can reject oversized input quickly and in little memory.
import { CST } from "yaml";
import { lexYaml } from "./lex-yaml.ts";
import { depthMax } from "./size.ts";

export interface Survey {
  /** Offset of the quote or bracket that is probably unclosed. The parser only reports an error further down. */
  readonly unclosed: number | undefined;
  /** If set, the text before this offset is certain to be rejected, so the rest need not be parsed. */
  readonly invalidBefore: number | undefined;
}

/** Between the starts of two values, valid YAML has only a key, tags, anchors and closing brackets. */
const tokensPerValueMax = 10 * depthMax;

/** Calls `onValue` for each document, list item and mapping entry. It can throw to stop the survey. */
export function surveyYaml(text: string, onValue: (offset: number) => void): Survey {
  const delimiters = new Delimiters(text);
  const values = new ValueFinder();
  let tokens = 0;
  let offset = 0;
  let isScalar = false;
  let isLineStart = true;
  for (const lexeme of lexYaml(text)) {
    const type: string | null = isScalar ? null : CST.tokenType(lexeme);
    if (!isScalar && !isIgnored(type)) {
      delimiters.note(type, lexeme, offset);
      const count = values.note(type, isLineStart);
      for (let index = 0; index < count; index += 1) onValue(offset);
      tokens = count > 0 ? 0 : tokens + 1;
      if (tokens > tokensPerValueMax || values.depth > 2 * depthMax) {
        return { unclosed: delimiters.misclosed, invalidBefore: offset };
      }
    }
    isScalar = type === "scalar";
    if (type !== "space") isLineStart = lexeme.endsWith("\n");
    // These lexemes are signals to the parser, and not part of the text.
    if (!isScalar && type !== "doc-mode" && type !== "flow-error-end") offset += lexeme.length;
  }
  return { unclosed: delimiters.unclosed, invalidBefore: undefined };
}

function isIgnored(type: string | null): boolean {
  return type === "space" || type === "newline" || type === "comment" || type === "directive-line";
}

/** Finds values by the punctuation before them, because a value can be empty. */
class ValueFinder {
  /** The types of the open brackets. */
  readonly #brackets: string[] = [];
  #previous: string | null = null;
  /** Whether a `:` at the start of a line belongs to an entry that was counted at its `?`. */
  #hasExplicitKey = false;

  get depth(): number {
    return this.#brackets.length;
  }

  /** Returns the number of values that begin at a token. */
  note(type: string | null, isLineStart: boolean): number {
    const count =
      this.depth === 0 ? this.#countInBlock(type, isLineStart) : this.#countInFlow(type);
    this.#previous = type;
    if (isOpening(type)) this.#brackets.push(type);
    else if (isClosing(type)) this.#brackets.pop();
    else if (type === "flow-error-end") this.#brackets.length = 0;
    return count;
  }

  #countInBlock(type: string | null, isLineStart: boolean): number {
    if (type === "doc-start") return this.#previous === "doc-mode" ? 0 : 1;
    if (type !== "explicit-key-ind" && type !== "map-value-ind") {
      return type === "doc-mode" || type === "seq-item-ind" ? 1 : 0;
    }
    const isCounted = type === "map-value-ind" && isLineStart && this.#hasExplicitKey;
    this.#hasExplicitKey = type === "explicit-key-ind";
    return isCounted ? 0 : 1;
  }

  #countInFlow(type: string | null): number {
    const expectsItem = this.#previous === "comma" || isOpening(this.#previous);
    const beginsItem = expectsItem && type !== "comma" && !isClosing(type);
    // The item in `[a: b]` is a mapping, which has a value of its own.
    const isPairInList = type === "map-value-ind" && this.#brackets.at(-1) === "flow-seq-start";
    return Number(beginsItem) + Number(isPairInList);
  }
}

function isOpening(type: string | null): type is "flow-seq-start" | "flow-map-start" {
  return type === "flow-seq-start" || type === "flow-map-start";
}

function isClosing(type: string | null): boolean {
  return type === "flow-seq-end" || type === "flow-map-end";
}

const afterValue = /[ \t]*(?:[\r\n#,:\]}]|$)/y;

/** With indentation ignored, an unclosed quote or bracket swallows the following lines. This finds where it opened. */
class Delimiters {
  readonly #text: string;
  readonly #brackets: number[] = [];
  #first: number | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  /** Like `unclosed`, but ignores the brackets that the rest of the text may still close. */
  get misclosed(): number | undefined {
    return this.#first;
  }

  get unclosed(): number | undefined {
    return this.#first ?? this.#brackets.at(-1);
  }

  note(type: string | null, lexeme: string, offset: number): void {
    if (isOpening(type)) this.#brackets.push(offset);
    else if (isClosing(type)) {
      const start = this.#brackets.pop();
      const opening = lexeme === "]" ? "[" : "{";
      if (start !== undefined && this.#text[start] !== opening) this.#first ??= start;
    } else if (type === "single-quoted-scalar" || type === "double-quoted-scalar") {
      afterValue.lastIndex = offset + lexeme.length;
      const isClosed = lexeme.length > 1 && lexeme.at(-1) === lexeme[0];
      const endsAtOtherValue = lexeme.includes("\n") && !afterValue.test(this.#text);
      if (!isClosed || endsAtOtherValue) this.#first ??= offset;
    }
  }
}
