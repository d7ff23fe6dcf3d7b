// Parses a scanned template into steps, reporting errors in every branch whether or not it would run.
import { type Expression, ExpressionParser, type Language } from "./parse-expression.ts";
import { failed, type Parsed, parsed } from "./parsed.ts";
import type { Piece, Token } from "./scan-template.ts";
import { noValue } from "./template-values.ts";

/** `$x := value`, `$x = value`, or just a value if there are no variables. */
export interface Pipeline {
  readonly variables: readonly string[];
  readonly isDeclaration: boolean;
  readonly value: Expression;
}

export type Step =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "value"; readonly pipeline: Pipeline; readonly line: number }
  /** Runs the named template, with the pipeline's value as its dot. */
  | {
      readonly kind: "template";
      readonly name: string;
      readonly pipeline: Pipeline;
      readonly line: number;
    }
  | {
      readonly kind: "if" | "with" | "range";
      readonly pipeline: Pipeline;
      readonly line: number;
      readonly body: readonly Step[];
      readonly otherwise: readonly Step[];
    }
  | { readonly kind: "break" }
  | { readonly kind: "continue" };

export interface Template {
  readonly steps: readonly Step[];
  /** The templates created by `define` and `block`, by name. */
  readonly named: ReadonlyMap<string, readonly Step[]>;
}

/** Maximum nesting of blocks. */
const depthMax = 100;
const variablesMax = 100;

type Action = Extract<Piece, { readonly tokens: unknown }>;

const tooDeep = failed(`blocks are nested more than ${depthMax} deep`);
/** The pipeline of a `template` action that has no argument. */
const noPipeline: Pipeline = {
  variables: [],
  isDeclaration: false,
  value: { kind: "constant", value: noValue },
};

interface Block {
  readonly steps: readonly Step[];
  /** The `else` or `end` that terminates the block, or undefined at the end of the template. */
  readonly stop: Action | undefined;
}

/** Parses a complete template. */
export function parseTemplate(pieces: readonly Piece[], language: Language): Parsed<Template> {
  const parser = new TemplateParser(pieces, language);
  const block = parser.block();
  if (!block.ok) return block;
  const { stop, steps } = block.value;
  return stop === undefined ? parsed({ steps, named: parser.named }) : unexpected(stop);
}

class TemplateParser {
  readonly named = new Map<string, readonly Step[]>();
  readonly #pieces: readonly Piece[];
  readonly #language: Language;
  #position = 0;
  #depth = 0;
  #loopCount = 0;
  /** The variables in scope. `$` is the template's initial dot. */
  #variables: string[] = ["$"];

  constructor(pieces: readonly Piece[], language: Language) {
    this.#pieces = pieces;
    this.#language = language;
  }

  /** Parses up to the end of a block. Variables declared in the block go out of scope there. */
  block(): Parsed<Block> {
    const outer = this.#variables;
    this.#variables = [...outer];
    const steps: Step[] = [];
    for (;;) {
      const piece = this.#pieces[this.#position];
      this.#position += 1;
      if (piece === undefined || ("tokens" in piece && isStop(piece))) {
        this.#variables = outer;
        return parsed({ steps, stop: piece });
      }
      const step =
        "text" in piece ? parsed({ kind: "text", ...piece } as const) : this.#step(piece);
      if (!step.ok) return step;
      steps.push(step.value);
    }
  }

  #step(action: Action): Parsed<Step> {
    const { tokens, line } = action;
    const [first, ...rest] = tokens;
    if (first?.type !== "keyword") {
      const pipeline = this.#pipeline(tokens);
      return pipeline.ok
        ? parsed({ kind: "value", pipeline: pipeline.value, line })
        : at(line, pipeline);
    }
    const { text: kind } = first;
    if (kind === "break" || kind === "continue") {
      if (this.#loopCount > 0 && rest.length === 0) return parsed({ kind });
      return at(line, failed(`{{${kind}}} outside {{range}}`));
    }
    if (kind === "if" || kind === "with" || kind === "range") {
      return this.#branch(kind, { tokens: rest, line });
    }
    if (kind !== "define" && kind !== "template" && kind !== "block") return unexpected(action);
    if (kind === "define" && (this.#depth > 0 || rest.length > 1)) return unexpected(action);
    return this.#namedTemplate(kind, { tokens: rest, line });
  }

  /** `define` defines a template, `template` runs one, and `block` does both. */
  #namedTemplate(
    kind: "define" | "template" | "block",
    { tokens: [name, ...rest], line }: Action,
  ): Parsed<Step> {
    if (name?.type !== "string") return at(line, failed(`{{${kind}}} requires a quoted name`));
    const pipeline =
      rest.length === 0 && kind !== "block" ? parsed(noPipeline) : this.#pipeline(rest);
    if (!pipeline.ok) return at(line, pipeline);
    if (kind !== "template") {
      const body = this.#bodyApart(kind, line);
      if (!body.ok) return body;
      const known = this.named.get(name.text) ?? [];
      if (!isBlank(known) && !isBlank(body.value)) {
        return at(line, failed("a template with this name is already defined"));
      }
      if (isBlank(known)) this.named.set(name.text, body.value);
    }
    // A definition produces no output.
    if (kind === "define") return parsed({ kind: "text", text: "" });
    return parsed({ kind: "template", name: name.text, pipeline: pipeline.value, line });
  }

  /** Parses a nested template, which has its own variables and is not part of any enclosing loop. */
  #bodyApart(kind: "define" | "block", line: number): Parsed<readonly Step[]> {
    const [variables, loopCount] = [this.#variables, this.#loopCount];
    [this.#variables, this.#loopCount] = [["$"], 0];
    this.#depth += 1;
    const body = this.#depth > depthMax ? at(line, tooDeep) : this.#untilEnd(kind);
    this.#depth -= 1;
    [this.#variables, this.#loopCount] = [variables, loopCount];
    return body;
  }

  /** Parses a block that only `end` may close. */
  #untilEnd(kind: string): Parsed<readonly Step[]> {
    const block = this.block();
    if (!block.ok) return block;
    const { steps, stop } = block.value;
    if (stop === undefined) return failed(`{{${kind}}} without {{end}}`);
    return isEnd(stop) ? parsed(steps) : unexpected(stop);
  }

  /** Parses a conditional or loop with all its branches, through its `end`. */
  #branch(kind: "if" | "with" | "range", { tokens, line }: Action): Parsed<Step> {
    this.#depth += 1;
    if (this.#depth > depthMax) return at(line, tooDeep);
    const outer = this.#variables;
    this.#variables = [...outer];
    const pipeline = this.#pipeline(tokens, kind);
    if (!pipeline.ok) return at(line, pipeline);
    if (kind === "range") this.#loopCount += 1;
    const body = this.block();
    if (kind === "range") this.#loopCount -= 1;
    const otherwise = body.ok ? this.#otherwise(kind, body.value.stop) : body;
    this.#variables = outer;
    this.#depth -= 1;
    if (!body.ok || !otherwise.ok) return body.ok ? (otherwise as Parsed<never>) : body;
    const { steps } = body.value;
    return parsed({
      kind,
      pipeline: pipeline.value,
      line,
      body: steps,
      otherwise: otherwise.value,
    });
  }

  /** Parses what follows `else`: a block or, for `else if`, another conditional that shares the same `end`. */
  #otherwise(kind: "if" | "with" | "range", stop: Action | undefined): Parsed<readonly Step[]> {
    if (stop === undefined) return failed(`{{${kind}}} without {{end}}`);
    const [, next, ...rest] = stop.tokens;
    if (isEnd(stop)) return parsed([]);
    if (next === undefined) return this.#untilEnd(kind);
    if (next.type !== "keyword" || next.text !== kind || kind === "range") return unexpected(stop);
    const chained = this.#branch(kind, { tokens: rest, line: stop.line });
    return chained.ok ? parsed([chained.value]) : chained;
  }

  #pipeline(tokens: readonly Token[], kind?: string): Parsed<Pipeline> {
    const { variables, operator, rest } = splitAssignment(tokens, kind === "range" ? 2 : 1);
    const isDeclaration = operator === ":=";
    const unknown = variables.find((name) => !this.#variables.includes(name));
    if (!isDeclaration && unknown !== undefined) return failed(`undefined variable "${unknown}"`);
    const parser = new ExpressionParser(rest, this.#language, this.#variables);
    const value = parser.parse();
    if (!value.ok) return value;
    if (isDeclaration) this.#variables.push(...variables);
    if (this.#variables.length > variablesMax) return failed(`more than ${variablesMax} variables`);
    return parsed({ variables, isDeclaration, value: value.value });
  }
}

/** Splits off a leading assignment, such as `$k, $v :=`. */
function splitAssignment(tokens: readonly Token[], namesMax: number) {
  const end = tokens.findIndex(({ type }) => type === ":=" || type === "=");
  const names = tokens.slice(0, end).flatMap((token, position) => {
    const isName = token.type === "fields" && token.variable !== "" && token.path.length === 0;
    return position % 2 === 0 && isName ? [token.variable] : [];
  });
  const isWhole = names.length > 0 && names.length <= namesMax && end === 2 * names.length - 1;
  if (!isWhole) return { variables: [], operator: undefined, rest: tokens };
  return { variables: names, operator: tokens[end]?.type, rest: tokens.slice(end + 1) };
}

/** A blank template can be redefined. */
function isBlank(steps: readonly Step[]): boolean {
  return steps.every((step) => step.kind === "text" && /^[ \t\r\n]*$/.test(step.text));
}

function isStop({ tokens: [first] }: Action): boolean {
  return first?.type === "keyword" && (first.text === "else" || first.text === "end");
}

function isEnd({ tokens: [first, ...more] }: Action): boolean {
  return first?.type === "keyword" && first.text === "end" && more.length === 0;
}

function unexpected({ tokens, line }: Action): Parsed<never> {
  const words = tokens.flatMap((token) => (token.type === "keyword" ? [token.text] : []));
  return at(line, failed(`unexpected {{${words.join(" ")}}}`));
}

function at(line: number, { message }: { readonly message: string }): Parsed<never> {
  return failed(`line ${line}: ${message}`);
}
