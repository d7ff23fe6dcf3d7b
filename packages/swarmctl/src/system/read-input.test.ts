import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readInput } from "./read-input.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "swarmctl-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

const { signal } = new AbortController();

test("a file is read byte for byte", async () => {
  const path = join(directory, "key");
  const bytes = Uint8Array.of(0, 255, 10, 13);
  writeFileSync(path, bytes);
  expect([...(await readInput(path, signal))]).toEqual([...bytes]);
});

test("what cannot be read, or is too large to be kept, is an error that names it", async () => {
  const [missing, large] = [join(directory, "missing"), join(directory, "large")];
  writeFileSync(large, new Uint8Array(1_024_001));
  await expect(readInput(missing, signal)).rejects.toThrow(`cannot read ${missing}: no such file`);
  await expect(readInput(large, signal)).rejects.toThrow("it is larger than 1024000 bytes");
});

test("an interruption ends the reading", async () => {
  const path = join(directory, "key");
  writeFileSync(path, "x");
  await expect(readInput(path, AbortSignal.abort())).rejects.toMatchObject({ kind: "interrupted" });
});
