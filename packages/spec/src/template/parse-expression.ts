// Parses the expression in an action: constants, fields, function calls and pipelines.
import { failed, type Parsed, parsed } from "./parsed.ts";
import type { Token } from "./scan-template.ts";
import type { TemplateValue } from "./template-values.ts";

export type Expression =
  | { readonly kind: "constant"; readonly value: TemplateValue }
  /** `.Service.Name` or `$x.Name`. For the dot, `variable` is an empty string. */
  | { readonly kind: "fields"; readonly variable: string; readonly path: readonly string[] }
  | { readonly kind: "call"; readonly name: string; readonly args: readonly Expression[] }
  /** `(...).Name` */
  | { readonly kind: "select"; readonly from: Expression; readonly path: readonly string[] }
  /** `.Label "tier"` */
  | { readonly kind: "method"; readonly of: Expression; readonly args: readonly Expression[] };

/** The syntax and functions that a template may use. */
export interface Language {
  /** The names of the callable functions. */
  readonly functions: readonly string[];
  /**
   * Enables `(...).Name`, method calls, decimal numbers and `nil`. Service templates do not allow these, because
   * managers and nodes of all versions must agree on their syntax.
   */
  readonly isWide: boolean;
}

const constants: ReadonlyMap<string, TemplateValue> = new Map([
  ["true", true],
  ["false", false],
]);
const wideConstants: typeof constants = new Map([...constants, ["nil", null]]);

/** Maximum nesting of parentheses. */
const depthMax = 100;

/** Parses one pipeline: commands joined by `|`, each a value or a function call. */
export class ExpressionParser {
  readonly #tokens: readonly Token[];
  readonly #language: Language;
  readonly #constants: ReadonlyMap<string, TemplateValue>;
  readonly #variables: readonly string[];
  #position = 0;
  #depth = 0;

  constructor(tokens: readonly Token[], language: Language, variables: readonly string[]) {
    this.#tokens = tokens;
    this.#language = language;
    this.#constants = language.isWide ? wideConstants : constants;
    this.#variables = variables;
  }

  parse(): Parsed<Expression> {
    const value = this.#pipeline();
    if (!value.ok || this.#position === this.#tokens.length) return value;
    return failed('")" without "("');
  }

  #pipeline(): Parsed<Expression> {
    let value = this.#command([]);
    while (value.ok && this.#accept("|")) value = this.#command([value.value]);
    return value;
  }

  /** `piped` is the previous command in the pipeline, which becomes this command's last argument. */
  #command(piped: readonly Expression[]): Parsed<Expression> {
    const name = this.#tokens[this.#position];
    if (name?.type !== "name" || this.#constants.has(name.text)) {
      const value = this.#operand();
      if (!value.ok || (piped.length === 0 && this.#isAtEnd())) return value;
      const isField = value.value.kind === "fields" || value.value.kind === "select";
      if (!isField || !this.#language.isWide) {
        return failed("cannot pass arguments to a value that is not a function");
      }
      const args = this.#arguments(piped);
      return args.ok ? parsed({ kind: "method", of: value.value, args: args.value }) : args;
    }
    this.#position += 1;
    const args = this.#arguments(piped);
    return args.ok ? this.#call(name.text, args.value) : args;
  }

  /** Parses the rest of a command as arguments, and appends the piped value. */
  #arguments(piped: readonly Expression[]): Parsed<readonly Expression[]> {
    const args: Expression[] = [];
    while (!this.#isAtEnd()) {
      const operand = this.#operand();
      if (!operand.ok) return operand;
      args.push(operand.value);
    }
    return parsed([...args, ...piped]);
  }

  #operand(): Parsed<Expression> {
    const token = this.#tokens[this.#position];
    this.#position += 1;
    switch (token?.type) {
      case "string":
        return parsed({ kind: "constant", value: token.text });
      case "number":
        if (token.hasPoint && !this.#language.isWide) return failed("numbers must be integers");
        return parsed({ kind: "constant", value: token.value });
      case "fields":
        return this.#fields(token);
      case "name":
        return this.#name(token.text);
      case "(":
        return this.#parenthesis();
      default:
        return failed("a value is missing");
    }
  }

  #name(name: string): Parsed<Expression> {
    const value = this.#constants.get(name);
    return value === undefined ? this.#call(name, []) : parsed({ kind: "constant", value });
  }

  #parenthesis(): Parsed<Expression> {
    this.#depth += 1;
    if (this.#depth > depthMax) return failed(`parentheses are nested more than ${depthMax} deep`);
    const value = this.#pipeline();
    this.#depth -= 1;
    if (!value.ok) return value;
    if (!this.#accept(")")) return failed('"(" without ")"');
    const next = this.#tokens[this.#position];
    const isPart = next?.type === "fields" && next.isAttached && next.path.length > 0;
    if (!isPart || next.variable !== "" || !this.#language.isWide) return value;
    this.#position += 1;
    return parsed({ kind: "select", from: value.value, path: next.path });
  }

  #fields({ variable, path }: Extract<Token, { readonly type: "fields" }>): Parsed<Expression> {
    if (variable === "" || this.#variables.includes(variable)) {
      return parsed({ kind: "fields", variable, path });
    }
    return failed(`undefined variable "${variable}"`);
  }

  #call(name: string, args: readonly Expression[]): Parsed<Expression> {
    if (this.#language.functions.includes(name)) return parsed({ kind: "call", name, args });
    return failed(
      `function "${name}" not defined: the available functions are ${this.#language.functions.join(", ")}`,
    );
  }

  #accept(type: Token["type"]): boolean {
    if (this.#tokens[this.#position]?.type !== type) return false;
    this.#position += 1;
    return true;
  }

  #isAtEnd(): boolean {
    const type = this.#tokens[this.#position]?.type;
    return type === undefined || type === "|" || type === ")";
  }
}
