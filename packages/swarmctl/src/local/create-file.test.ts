import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { createFile } from "./create-file.ts";

let directory: string;
let path: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "swarmctl-"));
  path = join(directory, "file");
});

afterEach(() => rmSync(directory, { recursive: true }));

const bytes = Buffer.from("content");

test("a file appears only when complete, with owner-only permissions", async () => {
  const file = await createFile(path, { replaces: false });
  await file.write(bytes.subarray(0, 3));
  await file.write(bytes.subarray(3));
  expect(readdirSync(directory)).not.toContain("file");
  await file.commit();
  await file.discard();
  expect(readdirSync(directory)).toEqual(["file"]);
  expect(readFileSync(path, "utf8")).toBe("content");
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test("a file that is discarded leaves nothing", async () => {
  const file = await createFile(path, { replaces: false });
  await file.write(bytes);
  await file.discard();
  expect(readdirSync(directory)).toEqual([]);
});

test("an existing file is replaced only on request", async () => {
  writeFileSync(path, "old");
  await expect(createFile(path, { replaces: false })).rejects.toMatchObject({ kind: "conflict" });
  const file = await createFile(path, { replaces: true });
  await file.write(bytes);
  await file.commit();
  expect(readFileSync(path, "utf8")).toBe("content");
});

test("a file created concurrently is not overwritten", async () => {
  const file = await createFile(path, { replaces: false });
  await file.write(bytes);
  writeFileSync(path, "other");
  await expect(file.commit()).rejects.toMatchObject({ kind: "conflict" });
  await file.discard();
  expect(readdirSync(directory)).toEqual(["file"]);
  expect(readFileSync(path, "utf8")).toBe("other");
});

test("an unwritable path is named in the error", async () => {
  const nowhere = join(directory, "none", "file");
  await expect(createFile(nowhere, { replaces: false })).rejects.toMatchObject({
    kind: "failed",
    message: expect.stringContaining(nowhere),
  });
});

async function listen(): Promise<void> {
  const server = createServer().listen(path);
  onTestFinished(() => void server.close());
  await once(server, "listening");
}

test.each<[string, () => unknown]>([
  ["a FIFO", () => execFileSync("mkfifo", [path])],
  ["a socket", listen],
  ["a FIFO", () => execFileSync("sh", ["-c", "mkfifo pipe; ln -s pipe file"], { cwd: directory })],
  ["a directory", () => mkdirSync(path)],
  ["a file descriptor", () => symlinkSync("/proc/self/fd/999", path)],
])("%s is never replaced, and the error does not suggest --force", async (kind, create) => {
  const started = await createFile(path, { replaces: true });
  await create();
  const [{ ino }, names] = [lstatSync(path), readdirSync(directory).filter((it) => it[0] !== ".")];
  const message = `cannot write ${path}: it is ${kind}; specify the path of a regular file`;
  await expect(started.commit()).rejects.toMatchObject({ message });
  await started.discard();
  for (const replaces of [false, true]) {
    await expect(createFile(path, { replaces })).rejects.toMatchObject({ message });
  }
  expect([readdirSync(directory), lstatSync(path).ino]).toEqual([names, ino]);
});

test("a link is replaced only on request, and its target is never written", async () => {
  symlinkSync("target", path);
  await expect(createFile(path, { replaces: false })).rejects.toMatchObject({ kind: "conflict" });
  await (await createFile(path, { replaces: true })).commit();
  expect([readdirSync(directory), lstatSync(path).isFile()]).toEqual([["file"], true]);
});
