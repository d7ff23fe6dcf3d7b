import { outputFunctions } from "./output-functions.ts";
import type { TemplateFunction } from "./template-functions.ts";

/** Functions that transform a value leave its column heading unchanged. `pad` applies to both. */
const keepText: TemplateFunction = ([text = ""]) => ({ ok: true, value: text });

/** The `--format` functions used when rendering a table's headings. */
export const headingFunctions: Readonly<Record<string, TemplateFunction>> = {
  ...outputFunctions,
  json: keepText,
  upper: keepText,
  lower: keepText,
  title: keepText,
  split: keepText,
  join: keepText,
  truncate: keepText,
};
