import { type Pairs, pairs } from "../shape/dictionary.ts";
import { record } from "../shape/record.ts";
import { text } from "../shape/scalars.ts";
import type { Shape } from "../shape/shape.ts";

export interface ComposeLogging {
  readonly driver?: string;
  readonly options?: Pairs;
}

const fields: Shape<ComposeLogging> = record<ComposeLogging>({ driver: text, options: pairs });

/** When a later file changes the driver, the earlier driver's options are dropped. */
export const logging: Shape<ComposeLogging> = {
  ...fields,
  merge: (earlier, later) => {
    const isOther =
      earlier.driver !== undefined && later.driver !== undefined && earlier.driver !== later.driver;
    return isOther ? later : fields.merge(earlier, later);
  },
};
