import { createHash, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { zstdCompressSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Caller } from "../../../core/ca/authorize.ts";
import { leaseMs } from "../../../core/images/blob-replication.ts";
import { recordImage } from "../../../core/images/pushed-images.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import type { RefusalError } from "../../base/refusal-error.ts";
import { BlobFiles } from "../images/blob-files.ts";
import { BlobKeeper } from "../images/blob-keeper.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { BlobApi } from "./blob-api.ts";

const content = randomBytes(600_000);
const hex = createHash("sha256").update(content).digest("hex");
const blob = { digest: `sha256:${hex}`, size: content.length };
const manager = {
  nodeId: "a",
  role: "swarm-manager",
  address: "",
  principal: { kind: "node", nodeId: "a", isManager: true },
} as const;

let directory: ReturnType<typeof makeTempDir>;
let files: BlobFiles;
let clock: ManualClock;
let keeper: BlobKeeper;
let api: BlobApi;

beforeEach(() => {
  directory = makeTempDir();
  files = new BlobFiles(directory.path);
  clock = new ManualClock();
  const { store } = createLedStore(() => undefined);
  const view = () => store.view();
  const { signal } = new AbortController();
  keeper = new BlobKeeper({ files, view, peers: () => [], signal, clock, log: silentLogger });
  api = new BlobApi({
    files,
    keeper,
    view,
    peers: { replicate: async () => undefined, findLacking: async (digests) => digests },
  });
});
afterEach(() => directory.remove());

function push(
  offset: number,
  bytes: Uint8Array,
  wanted = blob,
  encode: (data: Uint8Array) => Uint8Array = zstdCompressSync,
) {
  async function* requests() {
    yield { head: { blob: wanted, offset } };
    yield { data: encode(bytes) };
  }
  return api.push(requests()).then(
    () => "stored",
    ({ code }) => code,
  );
}

async function fetch(offset = 0, caller: Caller = manager) {
  const chunks: Uint8Array[] = [];
  try {
    for await (const { data } of api.fetch({ ...blob, offset, imageDigest: "" }, caller))
      chunks.push(data);
    return { data: Buffer.concat(chunks) };
  } catch (error) {
    return { code: (error as RefusalError).code, data: Buffer.concat(chunks) };
  }
}

test("an interrupted upload is invisible, and resumes only at its offset", async () => {
  expect(await push(0, content.subarray(0, 1000))).toBe("aborted");
  expect((await fetch()).code).toBe("not-found");
  expect(await files.find(blob.digest)).toEqual({ isComplete: false, receivedBytes: 1000 });
  expect(await push(0, content)).toBe("aborted");
  expect(await push(1000, content.subarray(1000))).toBe("stored");
  expect((await fetch(300_000)).data.equals(content.subarray(300_000))).toBe(true);
});

test("wrong data is discarded", async () => {
  expect({
    changed: await push(0, Buffer.from(content).fill(0, 5, 50)),
    longer: await push(0, Buffer.concat([content, content])),
    uncompressed: await push(0, content, blob, (bytes) => bytes),
    path: await push(0, content, { ...blob, digest: "sha256:../key" }),
    huge: await push(0, content, { ...blob, size: 2 ** 52 }),
  }).toEqual({
    changed: "data-loss",
    longer: "data-loss",
    uncompressed: "invalid-argument",
    path: "invalid-argument",
    huge: "failed-precondition",
  });
  expect(await files.find(blob.digest)).toEqual({ isComplete: false, receivedBytes: 0 });
});

test("a corrupt file is never sent in full, and is removed", async () => {
  writeFileSync(join(directory.path, hex), Buffer.from(content).fill(0, 5, 50));
  const { code, data } = await fetch();
  expect([code, data.length < blob.size, await files.list()]).toEqual(["data-loss", true, []]);
});

test("a worker without a task gets nothing", async () => {
  await push(0, content);
  expect(await fetch(0, { ...manager, role: "swarm-worker" })).toEqual({
    code: "permission-denied",
    data: Buffer.of(),
  });
});

test("the blobs of an abandoned push are deleted when their lease expires", async () => {
  writeFileSync(join(directory.path, hex), content);
  await keeper.start();
  await expect.poll(() => clock.nextTimer(), { timeout: 30_000 }).toBeDefined();
  expect(await files.list()).toEqual([blob.digest]);
  // A pass is asynchronous, so the clock advances between the checks.
  const listLater = () => {
    clock.advance(leaseMs);
    return files.list();
  };
  await expect.poll(listLater, { timeout: 30_000 }).toEqual([]);
});

test("an image is missing until a manager has all its blobs", async () => {
  const elsewhere = { digest: `sha256:${"e".repeat(64)}`, size: 1 };
  const platform = { os: "linux", architecture: "amd64" };
  const image = { name: "app:1", digest: elsewhere.digest, platform, blobs: [elsewhere, blob] };
  const { store } = createLedStore((transaction) => recordImage(transaction, image, 0));
  const findLacking = async (digests: readonly string[]) =>
    digests.filter((digest) => digest !== elsewhere.digest);
  api = new BlobApi({
    files,
    keeper,
    view: () => store.view(),
    peers: { replicate: async () => undefined, findLacking },
  });
  expect(await api.findMissingImages()).toEqual({ digests: [image.digest] });
  await push(0, content);
  expect(await api.findMissingImages()).toEqual({ digests: [] });
});
