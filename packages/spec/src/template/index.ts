export { expandTemplate, isTemplate, type TemplateScope } from "./expand-template.ts";
export { headingFunctions } from "./heading-functions.ts";
export { type OutputFormat, parseOutputFormat } from "./output-format.ts";
export { failed, type Parsed, parsed, parseEach } from "./parsed.ts";
export { fromJson } from "./read-json.ts";
export { expandedLengthMax } from "./run-template.ts";
export { countItems, type TemplateFunction } from "./template-functions.ts";
export type {
  TemplateFields,
  TemplateMap,
  TemplateMethod,
  TemplateScalar,
  TemplateValue,
} from "./template-values.ts";
export { decodeUtf8, encodeUtf8 } from "./utf8.ts";
export { writeJson } from "./write-json.ts";
