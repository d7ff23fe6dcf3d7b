import { createHash, randomBytes } from "node:crypto";
import { readdirSync, realpathSync, writeFileSync } from "node:fs";
import { realpath } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { BlobFiles } from "./blob-files.ts";

const content = randomBytes(200_000);
const hex = createHash("sha256").update(content).digest("hex");
const blob = { digest: `sha256:${hex}`, size: content.length };

let directory: ReturnType<typeof makeTempDir>;
let files: BlobFiles;

beforeEach(() => {
  directory = makeTempDir();
  files = new BlobFiles(directory.path);
});
afterEach(async () => {
  const prefix = realpathSync(directory.path);
  const links = readdirSync("/proc/self/fd").map((fd) => `/proc/self/fd/${fd}`);
  const open = await Promise.all(links.map((link) => realpath(link).catch(() => "")));
  directory.remove();
  expect(open.filter((path) => path.startsWith(prefix))).toEqual([]);
});

async function* rest(offset: number) {
  yield content.subarray(offset);
}

const isStored = async () => (await buffer(files.read(blob.digest, 0))).equals(content);

test("a queued writer resumes where a failed writer stopped", async () => {
  const offsets: number[] = [];
  const failed = files.write(blob, async function* () {
    yield content.subarray(0, 1000);
    throw new Error("connection reset");
  });
  const queued = [1, 2].map(() =>
    files.write(blob, (offset) => {
      offsets.push(offset);
      return rest(offset);
    }),
  );
  await expect(failed).rejects.toThrow("connection reset");
  await Promise.all(queued);
  expect([offsets, await isStored()]).toEqual([[1000], true]);
});

test.each([
  ["corrupt", Buffer.alloc(1000)],
  ["too long", Buffer.concat([content, content])],
])("a partial file that is %s fails only one transfer", async (_, partial) => {
  writeFileSync(join(directory.path, `${hex}.partial`), partial);
  await expect(files.write(blob, rest)).rejects.toMatchObject({ code: "data-loss" });
  await files.write(blob, rest);
  expect(await isStored()).toBe(true);
});

test("a source is not read beyond the blob's size", async () => {
  let chunkCount = 0;
  const written = files.write(blob, async function* () {
    for (chunkCount = 1; chunkCount < 10; chunkCount += 1) yield content;
  });
  await expect(written).rejects.toMatchObject({ code: "data-loss" });
  expect([chunkCount, await files.list()]).toEqual([2, []]);
});

test.each([
  ["truncated", content.subarray(0, -1)],
  ["empty", Buffer.of()],
  ["corrupt before the offset", Buffer.from(content).fill(0, 0, 50)],
])("a resumed read fails and removes a file that is %s", async (_, stored) => {
  writeFileSync(join(directory.path, hex), stored);
  const read = buffer(files.read(blob.digest, 150_000));
  await expect(read).rejects.toMatchObject({ code: "data-loss" });
  expect(await files.list()).toEqual([]);
});

test("an abandoned read keeps the blob", async () => {
  await files.write(blob, rest);
  for await (const _ of files.read(blob.digest, 0)) break;
  expect(await isStored()).toBe(true);
});

test("a removal spares a blob that became wanted during its upload", async () => {
  let isWanted = false;
  const written = files.write(blob, async function* () {
    yield content;
    isWanted = true;
  });
  await Promise.all([written, files.remove(blob.digest, () => isWanted)]);
  expect(await isStored()).toBe(true);
});

test("an abandoned partial file is listed and can be removed", async () => {
  writeFileSync(join(directory.path, `${hex}.partial`), "part");
  expect(await files.list()).toEqual([blob.digest]);
  await files.remove(blob.digest, () => false);
  expect(readdirSync(directory.path)).toEqual([]);
});
