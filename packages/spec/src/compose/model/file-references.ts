// A service's references to secrets and configs, and the files that they are mounted as.
import { accept, refuse } from "../../parse/index.ts";
import { list } from "../shape/list.ts";
import { record } from "../shape/record.ts";
import { text } from "../shape/scalars.ts";
import { type Shape, scalar } from "../shape/shape.ts";
import { mode } from "./common.ts";

export interface FileReference {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** An octal string, such as `0440`. */
  readonly mode?: string;
}

const id: Shape<string> = scalar((written) =>
  /^[0-9]+$/.test(written)
    ? accept(written)
    : refuse(
        `"${written}" is not a number`,
        "use a numeric ID, since names differ between containers",
      ),
);

/** `folder` is the directory for references without a target. If it is undefined, the node applies the default. */
export function fileReferences(folder?: string): Shape<readonly FileReference[]> {
  const complete = (reference: FileReference): FileReference => {
    const { source, target, ...rest } = reference;
    if (target !== undefined || folder === undefined) return reference;
    return { source, target: `${folder}/${source}`, ...rest };
  };
  const reference = record<FileReference>(
    { source: text, target: text, uid: id, gid: id, mode },
    {
      required: ["source"],
      short: (tree) => (tree.kind === "text" ? complete({ source: tree.text }) : undefined),
      finish: complete,
    },
  );
  return list(reference, { keyOf: ({ source, target = `/${source}` }) => target });
}
