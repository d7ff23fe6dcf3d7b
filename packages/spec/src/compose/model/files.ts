// The `env_file` and `label_file` keys of a service.
import { accept, refuse } from "../../parse/index.ts";
import { list, listOf } from "../shape/list.ts";
import { record } from "../shape/record.ts";
import { truth } from "../shape/scalars.ts";
import { type Shape, scalar } from "../shape/shape.ts";
import { path } from "./common.ts";

export interface EnvFileReference {
  readonly path: string;
  /** Unless this is false, a missing file is an error. */
  readonly required?: boolean;
  /** `raw` is the format of `docker run --env-file`, in which quotes are part of the value. */
  readonly format?: "raw";
}

const format: Shape<"raw"> = scalar((written) =>
  written === "raw"
    ? accept("raw")
    : refuse(`"${written}" is not a valid format`, "use raw, or remove format"),
);

const reference: Shape<EnvFileReference> = record<EnvFileReference>(
  { path, required: truth, format },
  {
    required: ["path"],
    short: (tree, reading) => {
      const file = path.read(tree, reading);
      return file === undefined ? undefined : { path: file };
    },
  },
);

export const envFiles: Shape<readonly EnvFileReference[]> = list(reference, {
  keyOf: ({ path: file }) => file,
  takesOne: true,
});

export const labelFiles: Shape<readonly string[]> = listOf(
  (tree, reading) => {
    const file = path.read(tree, reading);
    return file === undefined ? undefined : [file];
  },
  { keyOf: (file) => file, takesOne: true },
);
