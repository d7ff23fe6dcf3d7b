import {
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { CliError } from "../base/errors.ts";
import { type Entry, readTree, toArchive } from "../testing/file-trees.ts";
import { localFiles } from "./local-files.ts";

/** Few names, so that the archive, the destination and the sentinel tree often collide. `@` is the test's directory. */
const paths = ["top", "top/a", "top/b", "top/a/a", "top/a/b", "top/b/a", "top/a/a/b"];
const targets = [
  ...["@/outside", "@/outside/a", "@/outside/b", "@/outside/new", "a", "b", ".", "top/b"],
  ...[1, 2, 3, 4].flatMap((up) => ["outside", "outside/b"].map((it) => "../".repeat(up) + it)),
];
const escapes = ["../outside/b", "top/../../../outside/b", "@/outside/b", "other"];

const anEntry = (path: string): fc.Arbitrary<Entry> =>
  fc.oneof(
    { weight: path === "top" ? 30 : 5, arbitrary: fc.constant<Entry>(["directory", path]) },
    { weight: 2, arbitrary: fc.nat(999).map((n): Entry => ["file", path, `text ${n}`]) },
    { weight: 3, arbitrary: fc.constantFrom(...targets).map((to): Entry => ["symlink", path, to]) },
  );
/** Well-formed: only directories have children. */
const aTree = fc
  .tuple(...paths.map((path) => fc.option(anEntry(path), { freq: path === "top" ? 20 : 3 })))
  .map((entries) =>
    entries.reduce<Entry[]>((kept, entry) => {
      const hasParent = (path: string) =>
        path === "top" || kept.some(([type, it]) => type === "directory" && it === dirname(path));
      if (entry && hasParent(entry[1])) kept.push(entry);
      return kept;
    }, []),
  );
const anOddEntry = fc.oneof(
  fc.constantFrom(...paths, ...escapes).chain(anEntry),
  fc.tuple(
    fc.constant("hardlink"),
    fc.constantFrom(...paths),
    fc.constantFrom(...paths, ...targets),
  ),
);
const someOddEntries = fc.oneof(fc.constant([]), fc.array(anOddEntry, { maxLength: 3 }));

function plant(root: string, entries: readonly Entry[]): void {
  mkdirSync(root);
  for (const [type, path, text = ""] of entries) {
    if (type === "directory") mkdirSync(join(root, path));
    else if (type === "symlink") symlinkSync(text, join(root, path));
    else writeFileSync(join(root, path), text);
  }
}

/** The ctime also reveals a change of mode or owner, and a hard link that was made and removed. */
const withTimes = (root: string) =>
  [["", ""], ...Object.entries(readTree(root))].map(([path = "", text]) => {
    return [path, text, lstatSync(join(root, path), { bigint: true }).ctimeNs];
  });

const sentinels: Entry[] = [
  ["directory", "a"],
  ["file", "a/a", "sentinel"],
  ["file", "b", "sentinel"],
];

test("a copy changes nothing outside its destination, and a refused copy changes nothing", async () => {
  const directory = mkdtempSync(join(tmpdir(), "cp-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const counts = { copied: 0, refused: 0 };
  const property = fc.property(aTree, aTree, someOddEntries, async (old, tree, odd) => {
    // Nested, so that no relative link leaves the test's directory.
    const base = join(mkdtempSync(join(directory, "r")), "1/2/3/4");
    mkdirSync(base, { recursive: true });
    const [outside, destination] = [join(base, "outside"), join(base, "destination")];
    const expand = (entries: readonly Entry[]) =>
      entries.map(([type, path, text = ""]): Entry => {
        return [type, path.replace("@", base), text.replace("@", base)];
      });
    plant(outside, sentinels);
    plant(destination, expand(old));
    // Writing to this file in place would change the one outside.
    const shared = old.find(([type]) => type === "file");
    if (shared) linkSync(join(destination, shared[1]), join(base, "shared"));
    const look = () => ({
      sentinels: withTimes(outside),
      rest: Object.entries(readTree(base)).filter(([path]) => !path.startsWith("destination/")),
    });
    const [around, before] = [look(), readTree(destination)];

    const archive = Readable.from([toArchive(expand([...tree, ...odd]))]);
    const error = await localFiles.unpack(archive, destination, "entry").catch((it) => it);

    expect(look()).toEqual(around);
    const after = readTree(destination);
    expect(Object.values(after)).not.toContain("sentinel");
    counts[error ? "refused" : "copied"] += 1;
    if (error) expect([error, after]).toEqual([expect.any(CliError), before]);
    if (odd.length > 0 || tree.length === 0) return;
    plant(join(base, "source"), expand(tree));
    const source = readTree(join(base, "source"));
    const hasConflict = Object.entries(source).some(
      ([path, text]) => path in before && (text === "directory") !== (before[path] === "directory"),
    );
    expect(error ? "refused" : after).toEqual(hasConflict ? "refused" : { ...before, ...source });
  });
  await fc.assert(property, { seed: 7, numRuns: 200 });
  expect(Math.min(counts.copied, counts.refused)).toBeGreaterThan(40);
});
