// Adapts the library's lexer to the YAML that libyaml accepts.
import { Lexer } from "yaml";

type Step<T> = Generator<string, T>;

/** Private lexer members that the library has no options for. Its version is pinned, and tests fail if they change. */
interface LexerInternals extends Pick<Lexer, "lex"> {
  readonly buffer: string;
  pos: number;
  readonly flowLevel: number;
  /** The minimum indentation of a continuation line. */
  indentNext: number;
  parseFlowCollection(): Step<unknown>;
  parseQuotedScalar(): Step<unknown>;
  parseBlockScalarHeader(): Step<number>;
  parseBlockScalar(): Step<unknown>;
  pushNewline(): Step<number>;
  pushIndicators(): Step<number>;
  pushUntil(isEnd: (character: string) => boolean): Step<number>;
  pushCount(count: number): Step<number>;
}

const BaseLexer = Lexer as unknown as new () => LexerInternals;
const aliasAsKey = /\*[^\s,[\]{}]+?(?=:\s)/y;
const dashInFlow = /-[,\]}]/y;
const emptyLine = /[ \t]*(?:#[^\n]*)?\r?\n/y;
/** A longer run of blank lines and comments becomes one blank line, so that it does not take a token for each line. */
const emptyLinesMax = 1000;

/** Splits a text into the lexemes that the library's parser takes. */
export function lexYaml(text: string): Iterable<string> {
  return new LenientLexer().lex(text);
}

class LenientLexer extends BaseLexer {
  #isInBlockScalar = false;
  /** The end of the last run of empty lines that was too short to merge. */
  #shortRunEnd = 0;

  override parseFlowCollection(): Step<unknown> {
    return this.#ignoreIndentation(super.parseFlowCollection());
  }

  override parseQuotedScalar(): Step<unknown> {
    return this.#ignoreIndentation(super.parseQuotedScalar());
  }

  override parseBlockScalarHeader(): Step<number> {
    this.#isInBlockScalar = true;
    return super.parseBlockScalarHeader();
  }

  override parseBlockScalar(): Step<unknown> {
    this.#isInBlockScalar = false;
    return super.parseBlockScalar();
  }

  override pushNewline(): Step<number> {
    const { buffer, pos } = this;
    const isLineEnd = buffer[pos] === "\n" || buffer[pos] === "\r";
    if (!isLineEnd || this.#isInBlockScalar || pos < this.#shortRunEnd) return super.pushNewline();
    let lines = 0;
    let end = pos;
    for (emptyLine.lastIndex = pos; emptyLine.test(buffer); lines += 1) end = emptyLine.lastIndex;
    if (lines > emptyLinesMax) return this.#pushAsBlankLine(end);
    this.#shortRunEnd = end;
    return super.pushNewline();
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

  /** The lexemes have the same total length as the lines, which preserves all offsets. */
  *#pushAsBlankLine(end: number): Step<number> {
    const length = end - this.pos;
    this.pos = end;
    yield "\n";
    yield " ".repeat(length - 2);
    yield "\n";
    return length;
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
