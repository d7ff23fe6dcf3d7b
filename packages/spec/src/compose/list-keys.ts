// The keys that an editor offers, from the shapes that the loader reads and the table of policies.
import { servicePolicies } from "../policies/service-policies.ts";
import { unsupportedServiceKeys } from "./convert/unsupported.ts";
import { file } from "./model/file.ts";
import type { Shape } from "./shape/shape.ts";

export interface KeyHint {
  readonly key: string;
  /** Empty for Compose's own keys. */
  readonly summary: string;
}

/** `path` has the keys of the enclosing mappings, such as `services`, `web` and `deploy`. Lists add nothing to it. */
export function listKeys(path: readonly string[]): readonly KeyHint[] {
  const [section, , ...below] = path;
  if (section === "services" && below.join(" ") === "deploy labels")
    return servicePolicies.map(({ label, summary }) => ({ key: label, summary }));
  const isService = section === "services" && path.length === 2;
  return Object.entries(findFields(file, path))
    .filter(([, { unusedReason }]) => unusedReason === undefined)
    .filter(([key]) => !(isService && Object.hasOwn(unsupportedServiceKeys, key)))
    .map(([key]) => ({ key, summary: "" }));
}

function findFields(
  { fields = {}, hasNames }: Shape<unknown>,
  path: readonly string[],
): NonNullable<Shape<unknown>["fields"]> {
  if (hasNames && path.length === 0) return {};
  const [key, ...rest] = hasNames ? path.slice(1) : path;
  if (key === undefined) return fields;
  const shape = Object.hasOwn(fields, key) ? fields[key] : undefined;
  return shape === undefined ? {} : findFields(shape, rest);
}
