import { execFileSync, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../manager/raft/testing/temp-dir.ts";
import { readBoundedFile, readBoundedFileSync } from "./bounded-file.ts";

describe.each([
  ["readBoundedFile", readBoundedFile],
  ["readBoundedFileSync", async (path: string, max: number) => readBoundedFileSync(path, max)],
])("%s", (_, read) => {
  test.each(["file", "pipe"])("reads a %s up to the limit", async (type) => {
    const directory = makeTempDir();
    onTestFinished(() => directory.remove());
    const [file, pipe] = [join(directory.path, "file"), join(directory.path, "pipe")];
    // More than a pipe delivers at once.
    const bytes = Buffer.alloc(100_000, Uint8Array.of(0, 255, 13));
    writeFileSync(file, bytes);
    const open = () => {
      if (type === "file") return file;
      spawn("cp", [file, pipe], { stdio: "ignore" });
      return pipe;
    };
    execFileSync("mkfifo", [pipe]);
    expect(bytes.equals(await read(open(), 100_000))).toBe(true);
    await expect(read(open(), 99_999)).rejects.toThrow("it is larger than 99999 bytes");
  });

  test("stops reading an endless device", async () => {
    await expect(read("/dev/zero", 10)).rejects.toThrow("it is larger than 10 bytes");
  });
});
