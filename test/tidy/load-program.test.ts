import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type LoadedProgram, loadProgram } from "../../scripts/start/load-program.ts";

type Half = (number: number) => number;

const text = "(number) => { return half(number); function half(x) { return x / 2; } }";

function load(keptPath: string): LoadedProgram<Half> {
  return loadProgram<Half>({ text, path: "/half.js", line: 0, keptPath });
}

let directory: string;
let kept: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "load-program-"));
  kept = join(directory, "cache/program-1");
});

afterEach(() => {
  rmSync(directory, { recursive: true });
});

test("compiled code is cached for the next start", async () => {
  const first = load(kept);
  expect(first.value(8)).toBe(4);
  await first.keep?.();
  expect(readdirSync(join(directory, "cache"))).toEqual(["program-1"]);
  const second = load(kept);
  expect(second.value(6)).toBe(3);
  expect(second.keep).toBeUndefined();
});

test("an interim cache does not keep a complete one from being written", async () => {
  const interimPath = `${kept}-upgrade`;
  await load(interimPath).keep?.();
  const loaded = loadProgram<Half>({
    text,
    path: "/half.js",
    line: 0,
    keptPath: kept,
    interimPath,
  });
  expect(loaded.value(8)).toBe(4);
  await loaded.keep?.();
  expect(load(kept).keep).toBeUndefined();
});

test.each<[string, (bytes: Buffer) => Uint8Array | string]>([
  ["that is empty", () => ""],
  ["that is cut off", (bytes) => bytes.subarray(0, bytes.length / 2)],
  [
    "of another Node",
    (bytes) => Buffer.concat([bytes.subarray(0, 4), Buffer.alloc(8), bytes.subarray(12)]),
  ],
  ["that is something else", () => "hello"],
  ["with a changed bit", (bytes) => bytes.map((byte, index) => (index === 200 ? byte ^ 1 : byte))],
])("a cache file %s is ignored and replaced", async (_name, damage) => {
  await load(kept).keep?.();
  const whole = readFileSync(kept);
  writeFileSync(kept, damage(whole));
  const loaded = load(kept);
  expect(loaded.value(8)).toBe(4);
  expect(loaded.keep).toBeDefined();
  await loaded.keep?.();
  expect(load(kept).keep).toBeUndefined();
});

test("the cache keeps only the newest releases, and all unrelated files", async () => {
  await load(kept).keep?.();
  writeFileSync(join(directory, "cache/other"), "");
  for (let number = 2; number <= 6; number += 1) {
    const path = join(directory, `cache/program-${number}`);
    utimesSync(join(directory, `cache/program-${number - 1}`), number, number);
    await load(path).keep?.();
  }
  const left = readdirSync(join(directory, "cache")).sort();
  expect(left).toEqual(["other", "program-3", "program-4", "program-5", "program-6"]);
});

test("the program runs even if the cache is not writable", async () => {
  const file = join(directory, "file");
  writeFileSync(file, "");
  const below = join(file, "kept");
  const loaded = load(below);
  await loaded.keep?.();
  expect(load(below).value(2)).toBe(1);
});
