import { accept, refuse } from "../../parse/index.ts";
import { dictionary } from "../shape/dictionary.ts";
import { record } from "../shape/record.ts";
import { type Shape, scalar, takeLater } from "../shape/shape.ts";

/** A single number for both limits, or separate soft and hard limits. -1 means unlimited. */
export type Ulimit = number | { readonly soft: number; readonly hard: number };

const limit: Shape<number> = scalar((written) =>
  /^(?:-1|[0-9]{1,15})$/.test(written)
    ? accept(Number(written))
    : refuse(`"${written}" is not a valid limit`, "use an integer, or -1 for unlimited"),
);

const both: Shape<{ readonly soft: number; readonly hard: number }> = record(
  { soft: limit, hard: limit },
  { required: ["soft", "hard"] },
);

export const ulimits: Shape<ReadonlyMap<string, Ulimit>> = dictionary<Ulimit>({
  fields: both.fields,
  merge: takeLater,
  read: (tree, reading) => (tree.kind === "text" ? limit : both).read(tree, reading),
});
