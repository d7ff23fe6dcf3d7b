// Docker's `--format` templates: Go's text/template applied to an object, with Docker's extra functions.
import { outputFunctions } from "./output-functions.ts";
import { parseTemplate } from "./parse-template.ts";
import { type Parsed, parsed } from "./parsed.ts";
import { runTemplate } from "./run-template.ts";
import { scanTemplate } from "./scan-template.ts";
import type { TemplateValue } from "./template-values.ts";

/** Renders one object, without a trailing newline. */
export type OutputFormat = (dot: TemplateValue) => Parsed<string>;

const functionNames = [...Object.keys(outputFunctions), "and", "or"];

/** Parses a template once, for use with any number of objects. Custom `functions` must have the same names. */
export function parseOutputFormat(
  text: string,
  functions: typeof outputFunctions = outputFunctions,
): Parsed<OutputFormat> {
  const pieces = scanTemplate(text);
  if (!pieces.ok) return pieces;
  const language = { functions: functionNames, isWide: true };
  const template = parseTemplate(pieces.value, language);
  if (!template.ok) return template;
  return parsed((dot) => runTemplate(template.value, { dot, functions, mayLack: true }));
}
