export { expandTemplate, isTemplate, type TemplateScope } from "./expand-template.ts";
export { headingFunctions } from "./heading-functions.ts";
export { type OutputFormat, parseOutputFormat } from "./output-format.ts";
export { failed, type Parsed, parsed, parseEach } from "./parsed.ts";
export { countItems, type TemplateFunction } from "./template-functions.ts";
export type { TemplateFields, TemplateValue } from "./template-values.ts";
export { decodeUtf8, encodeUtf8 } from "./utf8.ts";
export { writeJson } from "./write-json.ts";
