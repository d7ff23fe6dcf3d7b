// The subset of Go's text/template that SwarmKit templates use: fields, functions, pipelines, variables, conditionals
// and loops. Unsupported syntax is an error and is never left in the output.
import { parseTemplate } from "./parse-template.ts";
import { type Parsed, parsed } from "./parsed.ts";
import { runTemplate } from "./run-template.ts";
import { scanTemplate } from "./scan-template.ts";
import { type TemplateFunction, templateFunctions } from "./template-functions.ts";
import type { TemplateFields } from "./template-values.ts";

export interface TemplateScope {
  readonly dot: TemplateFields;
  /** Functions available in addition to the built-in ones. */
  readonly functions?: Readonly<Record<string, TemplateFunction>>;
}

/** Whether the text contains a template action. */
export function isTemplate(text: string): boolean {
  return text.includes("{{");
}

/** Expands the template. Error messages may name parts of an action, but never include its string literals. */
export function expandTemplate(text: string, { dot, functions }: TemplateScope): Parsed<string> {
  if (!isTemplate(text)) return parsed(text);
  const pieces = scanTemplate(text);
  if (!pieces.ok) return pieces;
  const known = { ...templateFunctions, ...functions };
  const names = [...Object.keys(known), "and", "or"];
  const template = parseTemplate(pieces.value, { functions: names, isWide: false });
  if (!template.ok) return template;
  return runTemplate(template.value, { dot, functions: known, mayLack: false });
}
