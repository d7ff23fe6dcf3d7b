// Parses YAML the way Compose and Ansible do. Their parsers descend from libyaml, which accepts more than the YAML 1.2
// grammar of our library. The text is never rewritten, so every offset refers to the user's file.
import { Composer, CST, type Document, type ErrorCode, Parser } from "yaml";
import { lexYaml } from "./lex-yaml.ts";
import { PackedSyntax } from "./packed-syntax.ts";
import type { Place } from "./place.ts";
import { type Budget, depthMax, LimitExceeded, nestedTooDeeply } from "./size.ts";
import { surveyYaml } from "./survey-yaml.ts";
import { explainYamlError, type SyntaxFault, type YamlFault } from "./yaml-errors.ts";

/** How much of the syntax tree is built before it is packed. Few files are this long. */
const unpackedLexemesMax = 20_000;
/** The library takes over 100 bytes for each line. Within the size limit of a file, only empty lines can exceed this. */
const blockScalarLinesMax = 2 ** 23;

/** The first syntax error in a text. */
export class InvalidYaml extends Error {
  readonly fault: YamlFault;

  constructor(fault: YamlFault) {
    super(fault.why);
    this.fault = fault;
  }
}

interface Source {
  readonly text: string;
  readonly placeAt: (offset: number) => Place;
}

/** Charges the values to `budget` before it yields the first document. Throws InvalidYaml and LimitExceeded. */
export function* parseYaml(source: Source, budget: Budget): Generator<Document.Parsed> {
  const { text, placeAt } = source;
  const { unclosed, invalidBefore } = surveyYaml(text, (offset) =>
    budget.spendWritten(1, () => placeAt(offset)),
  );
  let invalid: InvalidYaml | undefined;
  const fail = (fault: SyntaxFault): never => {
    // The composer catches the exception in each enclosing collection, and reports it as another error.
    invalid ??= new InvalidYaml(explainYamlError(fault, unclosed, text));
    throw invalid;
  };
  const composer = createComposer((fault) => isTolerated(fault, text) || fail(fault));
  for (const token of tokenize(source, invalidBefore)) {
    if (token.type === "error") fail(toFault(token, "UNEXPECTED_TOKEN", token.message));
    yield* composer.next(token);
  }
  if (invalidBefore !== undefined) fail(toFault(invalidBefore, "UNEXPECTED_TOKEN", ""));
  yield* composer.end();
}

type ErrorSource =
  number | readonly number[] | { readonly offset: number; readonly source?: string };

/** Replaces the composer's private handler, which would keep every error and warning, each with a stack trace. */
function createComposer(onFault: (fault: SyntaxFault) => void): Composer {
  const composer = new Composer({ schema: "failsafe", uniqueKeys: false, strict: false });
  const onError = (at: ErrorSource, code: ErrorCode, message: string, isWarning = false): void => {
    if (!isWarning) onFault(toFault(at, code, message));
  };
  Object.assign(composer, { onError });
  return composer;
}

function toFault(at: ErrorSource, code: ErrorCode, message: string): SyntaxFault {
  if (typeof at === "number") return { code, message, pos: [at, at + 1] };
  if (!("offset" in at)) return { code, message, pos: [at[0] ?? 0, at[1] ?? 0] };
  return { code, message, pos: [at.offset, at.offset + (at.source?.length ?? 1)] };
}

/** Tolerates a comment directly after a token, and the escape `\'`. */
function isTolerated({ code, pos: [at] }: SyntaxFault, text: string): boolean {
  if (code === "MISSING_CHAR") return text[at] === "#";
  return code === "BAD_DQ_ESCAPE" && text[at + 1] === "'";
}

function* tokenize({ text, placeAt }: Source, end = text.length): Generator<CST.Token> {
  const parser = new Parser();
  const syntax = new PackedSyntax(text);
  let lexemes = 0;
  let isScalar = false;
  for (const lexeme of lexYaml(text)) {
    const { offset, stack } = parser;
    if (offset > end) break;
    const type: string | null = isScalar ? null : CST.tokenType(lexeme);
    isScalar = type === "scalar";
    if (type === "block-scalar-header" && beginsLine(text, offset)) {
      // libyaml allows a `|` in the same column as its key, but this parser needs it one column further right.
      yield* parser.next(" ");
      parser.offset = offset;
    }
    if (stack.at(-1)?.type === "block-scalar" && hasTooManyLines(lexeme)) {
      const why = `a string has more than ${blockScalarLinesMax} lines`;
      throw new LimitExceeded(placeAt(offset), why);
    }
    for (const token of parser.next(lexeme)) yield syntax.restore(token);
    // The document is at the bottom of the stack.
    const tooDeep = stack[depthMax + 1];
    if (tooDeep !== undefined) throw nestedTooDeeply(placeAt(tooDeep.offset));
    lexemes += 1;
    if (lexemes % unpackedLexemesMax === 0) syntax.pack(parser);
  }
  for (const token of parser.end()) yield syntax.restore(token);
}

function hasTooManyLines(text: string): boolean {
  if (text.length <= blockScalarLinesMax) return false;
  let lines = 0;
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) lines += 1;
  return lines > blockScalarLinesMax;
}

function beginsLine(text: string, offset: number): boolean {
  let start = offset;
  while (text[start - 1] === " ") start -= 1;
  return text[start - 1] === "\n";
}
