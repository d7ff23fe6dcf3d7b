import { record } from "../shape/record.ts";
import { text } from "../shape/scalars.ts";
import type { Shape } from "../shape/shape.ts";
import { path } from "./common.ts";

/** The base service, defined in the same file or in another one. */
export interface ComposeExtends {
  readonly file?: string;
  readonly service: string;
}

export const extending: Shape<ComposeExtends> = record<ComposeExtends>(
  { file: path, service: text },
  {
    required: ["service"],
    short: (tree) => (tree.kind === "text" ? { service: tree.text } : undefined),
  },
);
