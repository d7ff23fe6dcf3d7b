// The `extra_hosts` key, which adds /etc/hosts entries: `NAME=ADDRESS`, `NAME:ADDRESS`, or a mapping.
import { accept, type Parsed, parseEach, refuse } from "../../parse/index.ts";
import { listOf } from "../shape/list.ts";
import { below, type Reading, refuseKind, type Shape, take } from "../shape/shape.ts";
import type { Tree } from "../source/tree.ts";

const entries: Shape<readonly string[]> = listOf(
  (tree, reading) =>
    tree.kind === "text"
      ? take(tree, reading, parseEntry(tree.text))
      : refuseKind(tree, reading, "NAME=ADDRESS"),
  { keyOf: (entry) => entry },
);

/** Normalizes every entry to `NAME=ADDRESS`. */
export const extraHosts: Shape<readonly string[]> = {
  read: (tree, reading) => {
    const read = tree.kind === "mapping" ? readMapping(tree, reading) : entries.read(tree, reading);
    return read;
  },
  merge: entries.merge,
};

function readMapping(
  { entries: hosts }: Tree & { readonly kind: "mapping" },
  reading: Reading,
): readonly string[] {
  return [...hosts].flatMap(([name, { value }]) => {
    const addresses = value.kind === "list" ? value.items : [value];
    return addresses.flatMap((address) => {
      const at = below(reading, name);
      if (address.kind !== "text") return refuseKind(address, at, "an address") ?? [];
      return take(address, at, parseAddresses(name, address.text)) ?? [];
    });
  });
}

function parseEntry(entry: string): Parsed<readonly string[]> {
  const [, name = "", addresses] =
    /^([^=]*)=(.*)$/s.exec(entry) ?? /^([^:]*):(.*)$/s.exec(entry) ?? [];
  return parseAddresses(name, addresses ?? "");
}

function parseAddresses(name: string, addresses: string): Parsed<readonly string[]> {
  const remedy = "use NAME=ADDRESS, for example db=10.0.0.5";
  if (name === "" || /[\s:=]/.test(name))
    return refuse(`"${name}" is not a valid hostname`, remedy);
  return parseEach(addresses.split(","), (address) => {
    const bare = address.trim().replace(/^\[(.*)\]$/, "$1");
    return bare === "" ? refuse(`${name} has no address`, remedy) : accept(`${name}=${bare}`);
  });
}
