import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { readTree, toArchive } from "../testing/file-trees.ts";
import { type NameTree, recordNames } from "./archive-names.ts";
import { paxHeaders } from "./tar.ts";

const flatten = (names: NameTree = new Map()): string[] =>
  [...names].flatMap(([name, below]) => [name, ...flatten(below).map((it) => `${name}/${it}`)]);

async function list(archive: Buffer, chunkBytes: number): Promise<string[]> {
  const chunks = Array.from({ length: Math.ceil(archive.length / chunkBytes) }, (_, index) =>
    archive.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
  const names: NameTree = new Map();
  expect(archive.equals(await buffer(recordNames(Readable.from(chunks), names)))).toBe(true);
  return flatten(names).sort();
}

test.each(["ustar", "pax", "gnu"])("finds the names in a %s archive", async (format) => {
  const root = mkdtempSync(join(tmpdir(), "names-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const name = fc.string({ unit: fc.constantFrom(..."aA:\\\n =é日", "9 path=x\n"), minLength: 1 });
  const files = fc.array(fc.tuple(name, fc.nat(1500)));
  const chunkBytes = fc.constantFrom(37, 511, 512, 513, 65536);
  const property = fc.property(files, chunkBytes, async (entries, bytes) => {
    const cwd = mkdtempSync(join(root, "r"));
    const directory = join(cwd, "d".repeat(90));
    mkdirSync(directory);
    for (const [file, size] of entries)
      writeFileSync(join(directory, file), toArchive([["file", "inner"]]).subarray(0, size));
    const archive = execFileSync("tar", [`--format=${format}`, "-cf-", "."], { cwd });
    expect(await list(archive, bytes)).toEqual(Object.keys(readTree(cwd)).sort());
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

test("passes a damaged archive through", async () => {
  const edits = fc.array(fc.tuple(fc.nat(1535), fc.constantFrom(..."\0-079xL =")), {
    size: "large",
  });
  const property = fc.property(edits, async (changes) => {
    const archive = Buffer.concat(paxHeaders({ type: "directory", path: "a" }, 0, 0));
    for (const [at, text] of changes) archive.write(text, at);
    await list(archive, 500);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
