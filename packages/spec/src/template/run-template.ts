// Executes a parsed template. Execution always terminates and its output is bounded, whatever the template contains.
import type { Expression } from "./parse-expression.ts";
import type { Pipeline, Step, Template } from "./parse-template.ts";
import { failed, type Parsed, parsed, parseEach } from "./parsed.ts";
import type { TemplateFunction } from "./template-functions.ts";
import {
  isList,
  isMap,
  isMethod,
  isTrue,
  keysOf,
  nameType,
  print,
  selectFields,
  type TemplateValue,
} from "./template-values.ts";

export interface TemplateWorld {
  readonly dot: TemplateValue;
  readonly functions: Readonly<Record<string, TemplateFunction>>;
  /** Whether a missing map key is allowed, rather than an error. */
  readonly mayLack: boolean;
}

/**
 * The maximum length of a template's output, and of all its function results combined. A short template can reference a
 * large config many times, which must not tie up a manager.
 */
export const expandedLengthMax: number = 4 * 1024 * 1024;

/** The maximum number of execution steps, since nested loops can run for a very long time. */
export const stepsMax = 100_000;
/** Processing this many characters costs one step. */
const charactersPerStep = 100;
/** The maximum nesting of blocks and template calls at run time, since a template can be recursive. */
export const nestingMax = 300;

export function runTemplate(template: Template, world: TemplateWorld): Parsed<string> {
  return new Expansion(template, world).expand();
}

const tooLong = failed(`the output is longer than ${expandedLengthMax} characters`);
const tooManySteps = failed(`execution takes more than ${stepsMax} steps`);
const tooNested = failed(`blocks and template calls are nested more than ${nestingMax} deep`);

interface Variable {
  readonly name: string;
  value: TemplateValue;
}

/** How a list of steps finished: normally, or at a `break` or `continue` of the enclosing loop. */
type Ending = "end" | "break" | "continue";

class Expansion {
  readonly #template: Template;
  readonly #world: TemplateWorld;
  #variables: Variable[];
  #dot: TemplateValue;
  #text = "";
  #stepsLeft = stepsMax;
  #nesting = 0;
  /** The remaining length budget for function results. */
  #lengthLeft = expandedLengthMax;

  constructor(template: Template, world: TemplateWorld) {
    this.#template = template;
    this.#world = world;
    this.#dot = world.dot;
    this.#variables = [{ name: "$", value: world.dot }];
  }

  expand(): Parsed<string> {
    const ended = this.#run(this.#template.steps);
    return ended.ok ? parsed(this.#text) : ended;
  }

  /** Runs a block. Its variables go out of scope afterwards. */
  #run(steps: readonly Step[]): Parsed<Ending> {
    if (this.#nesting === nestingMax) return tooNested;
    this.#nesting += 1;
    const variableCount = this.#variables.length;
    let ending: Parsed<Ending> = parsed("end");
    for (const step of steps) {
      ending = this.#take(step);
      if (!ending.ok || ending.value !== "end") break;
    }
    this.#variables.length = variableCount;
    this.#nesting -= 1;
    return ending;
  }

  #take(step: Step): Parsed<Ending> {
    this.#stepsLeft -= 1;
    if (this.#stepsLeft < 0) return tooManySteps;
    if (step.kind === "text") return this.#write(step.text);
    if (step.kind === "break") return parsed("break");
    if (step.kind === "continue") return parsed("continue");
    const value = this.#evaluate(step.pipeline.value);
    const done = value.ok ? this.#use(step, value.value) : value;
    // An error from a nested step already has a line number.
    return done.ok || done.message.startsWith("line ")
      ? done
      : failed(`line ${step.line}: ${done.message}`);
  }

  #use(step: Extract<Step, { readonly pipeline: Pipeline }>, value: TemplateValue): Parsed<Ending> {
    const { pipeline } = step;
    if (step.kind === "value") {
      if (pipeline.variables.length > 0) return this.#assign(pipeline, [value]);
      const printed = print(value);
      return printed.ok ? this.#write(printed.value) : printed;
    }
    if (step.kind === "template") {
      this.#assign(pipeline, [value]);
      return this.#runNamed(step.name, value);
    }
    const variableCount = this.#variables.length;
    const ended = step.kind === "range" ? this.#loop(step, value) : this.#choose(step, value);
    this.#variables.length = variableCount;
    return ended;
  }

  #choose(
    { kind, pipeline, body, otherwise }: Extract<Step, { readonly body: unknown }>,
    value: TemplateValue,
  ): Parsed<Ending> {
    this.#assign(pipeline, [value]);
    if (!isTrue(value)) return this.#run(otherwise);
    return kind === "with" ? this.#runWith(value, body) : this.#run(body);
  }

  /** Iterates over a list, or over a map in key order. */
  #loop(
    { pipeline, body, otherwise }: Extract<Step, { readonly body: unknown }>,
    over: TemplateValue,
  ): Parsed<Ending> {
    const items = itemsOf(over);
    if (items === undefined) return failed(`range can't iterate over a ${nameType(over)}`);
    this.#stepsLeft -= effortOf(over);
    let count = 0;
    for (const item of items) {
      count += 1;
      const variableCount = this.#variables.length;
      this.#assign(pipeline, pipeline.variables.length === 1 ? item.slice(-1) : item);
      const ended = this.#runWith(item.at(-1) ?? "", body);
      this.#variables.length = variableCount;
      if (!ended.ok) return ended;
      if (ended.value === "break") break;
    }
    return count === 0 ? this.#run(otherwise) : parsed("end");
  }

  #runWith(dot: TemplateValue, steps: readonly Step[]): Parsed<Ending> {
    const outer = this.#dot;
    this.#dot = dot;
    const ended = this.#run(steps);
    this.#dot = outer;
    return ended;
  }

  /** A named template sees only the value passed to it, not the caller's variables. */
  #runNamed(name: string, dot: TemplateValue): Parsed<Ending> {
    const steps = this.#template.named.get(name);
    if (steps === undefined) return failed("no template with this name is defined");
    const outer = this.#variables;
    this.#variables = [{ name: "$", value: dot }];
    const ended = this.#runWith(dot, steps);
    this.#variables = outer;
    return ended;
  }

  #assign(
    { variables, isDeclaration }: Pipeline,
    values: readonly TemplateValue[],
  ): Parsed<Ending> {
    for (const [position, name] of variables.entries()) {
      const value = values[position] ?? "";
      const known = this.#variables.findLast((variable) => variable.name === name);
      if (isDeclaration || known === undefined) this.#variables.push({ name, value });
      else known.value = value;
    }
    return parsed("end");
  }

  #write(text: string): Parsed<Ending> {
    this.#text += text;
    return this.#text.length > expandedLengthMax ? tooLong : parsed("end");
  }

  #evaluate(expression: Expression): Parsed<TemplateValue> {
    if (expression.kind === "constant") return parsed(expression.value);
    if (expression.kind === "call") return this.#call(expression.name, expression.args);
    if (expression.kind === "method") return this.#callField(expression.of, expression.args);
    const from = this.#start(expression);
    return from.ok ? selectFields(from.value, expression.path, this.#world.mayLack) : from;
  }

  /** Evaluates the value that a field path starts from. */
  #start(expression: Extract<Expression, { readonly path: unknown }>): Parsed<TemplateValue> {
    if (expression.kind === "select") return this.#evaluate(expression.from);
    const { variable } = expression;
    if (variable === "") return parsed(this.#dot);
    return parsed(this.#variables.findLast(({ name }) => name === variable)?.value ?? "");
  }

  #callField(field: Expression, args: readonly Expression[]): Parsed<TemplateValue> {
    const found = this.#evaluate(field);
    if (!found.ok) return found;
    const { value } = found;
    if (!isMethod(value)) return failed("cannot pass arguments to a value that is not a function");
    const values = parseEach(args, (arg) => this.#evaluate(arg));
    return values.ok ? value.call(values.value) : values;
  }

  #call(name: string, args: readonly Expression[]): Parsed<TemplateValue> {
    const values: TemplateValue[] = [];
    for (const arg of args) {
      const value = this.#evaluate(arg);
      if (!value.ok) return value;
      values.push(value.value);
      this.#stepsLeft -= effortOf(value.value);
      if (this.#stepsLeft < 0) return tooManySteps;
      if (name === "and" && !isTrue(value.value)) return value;
      if (name === "or" && isTrue(value.value)) return value;
    }
    const last = values.at(-1);
    if (name === "and" || name === "or") {
      return last === undefined ? failed(`${name}: expected at least one argument`) : parsed(last);
    }
    const given = this.#world.functions[name]?.(values) ?? failed(`function "${name}" not defined`);
    if (given.ok && typeof given.value === "string") this.#lengthLeft -= given.value.length;
    return this.#lengthLeft < 0 ? tooLong : given;
  }
}

/** The cost, in steps, of processing the whole value. */
function effortOf(value: TemplateValue): number {
  if (typeof value === "string") return 1 + value.length / charactersPerStep;
  if (isList(value)) return value.length;
  return isMap(value) ? Object.keys(value.entries).length : 1;
}

/** Returns the key and value of each item, or undefined if the value is not iterable. */
function itemsOf(value: TemplateValue): readonly (readonly TemplateValue[])[] | undefined {
  if (isList(value)) return value.map((item, index) => [index, item]);
  return isMap(value) ? keysOf(value).map((key) => [key, value.entries[key] ?? null]) : undefined;
}
