// External objects, which already exist and are not defined by the Compose file.
import { placeOf } from "../shape/origin.ts";
import { truth } from "../shape/scalars.ts";
import type { Reading, Shape } from "../shape/shape.ts";
import type { Tree } from "../source/tree.ts";
import type { MaybeExternal } from "./common.ts";

export type External = boolean | { readonly name: string };

/** The legacy form is a mapping that contains the name. */
export const external: Shape<External> = {
  merge: (_, later) => later,
  read: (tree, reading) => {
    if (tree.kind !== "mapping") return truth.read(tree, reading);
    const name = tree.entries.get("name")?.value;
    return name?.kind === "text" ? { name: name.text } : true;
  },
};

/** Moves a legacy `external.name` to `name`, and warns about settings that are ignored on an external object. */
export function finishExternal<T extends object>(
  value: T & { readonly name?: string; readonly external?: External },
  _tree: Tree,
  { problems, path }: Reading,
): T & MaybeExternal {
  const { external: given, ...rest } = value;
  if (given === undefined || given === false) return value as T & MaybeExternal;
  const other = Object.keys(rest).find((key) => key !== "name" && !key.startsWith("x-"));
  if (other !== undefined) {
    problems.warn(placeOf(value, other), {
      what: `${path}.${other} is ignored`,
      why: `${path} is external, so it keeps its existing settings`,
      remedy: "remove this setting, or remove external",
    });
  }
  if (given === true) return value as T & MaybeExternal;
  return { ...value, name: value.name ?? given.name, external: true };
}
