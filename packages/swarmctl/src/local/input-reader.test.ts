import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { InputReader } from "./input-reader.ts";

let directory: string;
let reader: InputReader;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "swarmctl-"));
  reader = new InputReader(new AbortController().signal);
});
afterEach(() => rmSync(directory, { recursive: true }));

test.each(["file", "pipe"])("a %s is read byte for byte, up to the limit", async (type) => {
  const path = join(directory, "input");
  if (type === "pipe") execFileSync("mkfifo", [path]);
  const read = async (bytes: Uint8Array) => {
    const written = writeFile(path, bytes);
    if (type === "file") await written;
    return (await Promise.all([reader.findFile(path, "secret"), written]))[0];
  };
  const largest = Buffer.alloc(511_999, Uint8Array.of(0, 255, 10, 13, 1));
  const found = await read(largest);
  expect(found.ok && largest.equals(found.bytes)).toBe(true);
  expect(await read(Buffer.alloc(512_000))).toMatchObject({
    ok: false,
    isMissing: false,
    why: "it is too large: a secret must be smaller than 512000 bytes (500 KiB)",
  });
});

test.each([
  ["compose", "16777216 bytes (16 MiB), the limit for a Compose file"],
  ["pem", "1024000 bytes (1000 KiB), the limit for a certificate or key file"],
  ["config", "a config must be smaller than 1024000 bytes"],
] as const)("an endless device fails at the limit for %s", async (kind, why) => {
  await expect(reader.readInput("/dev/zero", kind)).rejects.toThrow(why);
});

test("a missing file and a directory have distinct errors", async () => {
  const missing = join(directory, "missing");
  writeFileSync(join(directory, "a"), "");
  await expect(reader.readInput(missing, "pem")).rejects.toThrow(
    `cannot read ${missing}: no such file`,
  );
  expect(await reader.findFile(missing, "compose")).toMatchObject({ isMissing: true });
  expect(await reader.findFile(directory, "compose")).toEqual({
    ok: false,
    isMissing: false,
    why: "it is a directory",
    entries: ["a"],
  });
});

test("an interrupt stops the reading", async () => {
  const reading = new InputReader(AbortSignal.abort()).readInput("/dev/zero", "compose");
  await expect(reading).rejects.toMatchObject({ kind: "interrupted" });
});
