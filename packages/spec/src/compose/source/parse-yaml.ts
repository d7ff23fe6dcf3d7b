// Parses YAML the way Compose and Ansible do. Their parsers descend from libyaml, which accepts more than the YAML 1.2
// grammar of our library. The text is never rewritten, so every offset refers to the user's file.
import type { Document, YAMLError } from "yaml";
import { Composer, CST, Lexer, Parser } from "yaml";

export interface ParsedYaml {
  readonly documents: readonly Document.Parsed[];
  /** The first syntax error in the text. */
  readonly error: YAMLError | undefined;
  /** Offset of the quote or bracket that is probably unclosed. The parser only reports an error further down. */
  readonly unclosed: number | undefined;
}

export function parseYaml(text: string): ParsedYaml {
  const delimiters = new Delimiters(text);
  const composer = new Composer({ schema: "failsafe", uniqueKeys: false, strict: false });
  const documents = [...composer.compose(tokenize(text, delimiters))];
  const error = documents.flatMap(({ errors }) => errors).find((it) => !isTolerated(it, text));
  return { documents, error, unclosed: delimiters.unclosed };
}

/** Tolerates a comment directly after a token, and the escape `\'`. */
function isTolerated({ code, pos: [at] }: YAMLError, text: string): boolean {
  if (code === "MISSING_CHAR") return text[at] === "#";
  return code === "BAD_DQ_ESCAPE" && text[at + 1] === "'";
}

function* tokenize(text: string, delimiters: Delimiters): Generator<CST.Token> {
  const parser = new Parser();
  let isScalar = false;
  for (const lexeme of new LenientLexer().lex(text)) {
    const type: string | null = isScalar ? null : CST.tokenType(lexeme);
    isScalar = type === "scalar";
    const { offset } = parser;
    delimiters.note(type, lexeme, offset);
    if (type === "block-scalar-header" && beginsLine(text, offset)) {
      // libyaml allows a `|` in the same column as its key, but this parser needs it one column further right.
      yield* parser.next(" ");
      parser.offset = offset;
    }
    yield* parser.next(lexeme);
  }
  yield* parser.end();
}

function beginsLine(text: string, offset: number): boolean {
  let start = offset;
  while (text[start - 1] === " ") start -= 1;
  return text[start - 1] === "\n";
}

type Step<T> = Generator<string, T>;

/** Private lexer members that the library has no options for. Its version is pinned, and tests fail if they change. */
interface LexerInternals extends Pick<Lexer, "lex"> {
  readonly buffer: string;
  readonly pos: number;
  readonly flowLevel: number;
  /** The minimum indentation of a continuation line. */
  indentNext: number;
  parseFlowCollection(): Step<unknown>;
  parseQuotedScalar(): Step<unknown>;
  pushIndicators(): Step<number>;
  pushUntil(isEnd: (character: string) => boolean): Step<number>;
  pushCount(count: number): Step<number>;
}

const BaseLexer = Lexer as unknown as new () => LexerInternals;
const aliasAsKey = /\*[^\s,[\]{}]+?(?=:\s)/y;
const dashInFlow = /-[,\]}]/y;

class LenientLexer extends BaseLexer {
  override parseFlowCollection(): Step<unknown> {
    return this.#ignoreIndentation(super.parseFlowCollection());
  }

  override parseQuotedScalar(): Step<unknown> {
    return this.#ignoreIndentation(super.parseQuotedScalar());
  }

  /** The dash in `[cat, -]` is a string. */
  override pushIndicators(): Step<number> {
    const isString = this.flowLevel > 0 && this.#match(dashInFlow) > 0;
    return isString ? this.pushCount(0) : super.pushIndicators();
  }

  /** The colon in `*name: value` is not part of the name. */
  override pushUntil(isEnd: (character: string) => boolean): Step<number> {
    const length = this.#match(aliasAsKey);
    return length > 0 ? this.pushCount(length) : super.pushUntil(isEnd);
  }

  *#ignoreIndentation(step: Step<unknown>): Step<unknown> {
    const { indentNext } = this;
    this.indentNext = 0;
    const next = yield* step;
    this.indentNext = indentNext;
    return next;
  }

  #match(pattern: RegExp): number {
    pattern.lastIndex = this.pos;
    return pattern.exec(this.buffer)?.[0].length ?? 0;
  }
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

  get unclosed(): number | undefined {
    return this.#first ?? this.#brackets.at(-1);
  }

  note(type: string | null, lexeme: string, offset: number): void {
    if (type === "flow-seq-start" || type === "flow-map-start") this.#brackets.push(offset);
    else if (type === "flow-seq-end" || type === "flow-map-end") {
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
