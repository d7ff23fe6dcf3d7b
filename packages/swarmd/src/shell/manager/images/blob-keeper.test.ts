import { createHash } from "node:crypto";
import { once } from "node:events";
import type { BlobData, FetchBlobRequest } from "@swarmkit/proto/types";
import { expect, onTestFinished, test } from "vitest";
import { retryMs } from "../../../core/images/blob-replication.ts";
import { recordImage, removeImage } from "../../../core/images/pushed-images.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { SoloLeader } from "../../../testing/solo-leader.ts";
import { silentLogger } from "../../base/log.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { CallContext } from "../../grpc/server/call-context.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { BlobFiles } from "./blob-files.ts";
import { BlobKeeper } from "./blob-keeper.ts";
import { managerTrust, startBlobServer } from "./testing/blob-server.ts";

const texts = ["base layer", "old layer", "new layer"];
const toBlob = (text: string) => ({
  digest: `sha256:${createHash("sha256").update(text).digest("hex")}`,
  size: text.length,
});

type Peer = (text: string, send: (text: string) => void, signal: AbortSignal) => unknown;
const healthy: Peer = (text, send) => send(text);

/** Each peer is called with the part of a blob that the keeper has requested. */
async function prepare(...peers: readonly Peer[]) {
  const servers = await Promise.all(
    peers.map((peer) =>
      startBlobServer({
        FetchBlob: async (
          { digest, offset }: FetchBlobRequest,
          { signal }: CallContext,
          send: (message: BlobData) => void,
        ) => {
          const text = texts.find((other) => toBlob(other).digest === digest) ?? "";
          await peer(text.slice(offset), (part) => send({ data: Buffer.from(part) }), signal);
        },
      }),
    ),
  );
  const [directory, clock, stopping] = [makeTempDir(), new ManualClock(), new AbortController()];
  onTestFinished(() => {
    stopping.abort();
    for (const server of servers) server.kill();
    directory.remove();
  });
  const [files, leader] = [new BlobFiles(directory.path), new SoloLeader(clock)];
  const warnings: string[] = [];
  const keeper = new BlobKeeper({
    files,
    view: () => leader.store.view(),
    peers: () => servers.map(({ member }) => ({ address: member.addr, trust: managerTrust })),
    signal: stopping.signal,
    clock,
    log: { ...silentLogger, warn: (message) => warnings.push(message) },
  });
  leader.subscribe(keeper);
  const push = (name: string, ...layers: readonly string[]) => {
    const platform = { os: "linux", architecture: "amd64" };
    const image = { name, digest: toBlob(name).digest, platform, blobs: layers.map(toBlob) };
    return leader.change((tx) => recordImage(tx, image, clock.now()));
  };
  const listStored = async () => {
    const states = await Promise.all(texts.map((text) => files.find(toBlob(text).digest)));
    return texts.filter((_, index) => states[index]?.isComplete);
  };
  return { clock, keeper, leader, listStored, push, stopping, warnings };
}

test("a copy continues from the next manager if one fails in the middle", async () => {
  const failing: Peer = (text, send) => {
    send(text.slice(0, 4));
    throw new RefusalError("unavailable", "shutting down");
  };
  const { keeper, listStored } = await prepare(failing, healthy);
  await keeper.copy(toBlob("base layer"));
  expect(await listStored()).toEqual(["base layer"]);
});

test.each<[string, Peer]>([
  ["missing", () => Promise.reject(new RefusalError("not-found", "no such blob"))],
  ["corrupt", (text, send) => send(text.toUpperCase())],
  ["truncated", (text, send) => send(text.slice(0, 1))],
])("a blob that is %s on the peer is retried, and does not block the others", async (_, broken) => {
  let isRepaired = false;
  const { clock, keeper, listStored, push, warnings } = await prepare((text, ...rest) =>
    (isRepaired || text === "new layer" ? healthy : broken)(text, ...rest),
  );
  await push("app:1", "base layer", "new layer");
  await keeper.start();
  for (const isLast of [false, true]) {
    expect([await clock.untilTimer(), await listStored()]).toEqual([retryMs, ["new layer"]]);
    isRepaired = isLast;
    clock.advance(retryMs);
  }
  expect(await clock.untilTimer()).toBeGreaterThan(retryMs);
  expect([await listStored(), warnings.length]).toEqual([["base layer", "new layer"], 1]);
});

test("an image that is pushed during a pass is copied without waiting for a timer", async () => {
  const { clock, keeper, listStored, push } = await prepare(async (text, send) => {
    if (text === "old layer") await push("app:2", "new layer");
    send(text);
  });
  await push("app:1", "old layer");
  await keeper.start();
  await clock.untilTimer();
  expect(await listStored()).toEqual(["old layer", "new layer"]);
});

test("removing an image keeps the blobs that another image or a running push needs", async () => {
  let isReachable = true;
  const { clock, keeper, leader, listStored, push } = await prepare((text, send) =>
    send(isReachable ? text : ""),
  );
  await push("app:1", ...texts);
  await push("app:2", "base layer");
  await keeper.start();
  await clock.untilTimer();
  isReachable = false;
  keeper.lease(toBlob("new layer").digest);
  await leader.change((tx) => removeImage(tx, { name: "", digest: toBlob("app:1").digest }));
  await clock.untilTimer();
  expect(await listStored()).toEqual(["base layer", "new layer"]);
});

test("stopping the manager cancels a copy from a peer that hangs", async () => {
  const { keeper, stopping } = await prepare((_text, _send, signal) => {
    stopping.abort(new Error("stopped"));
    return once(signal, "abort");
  });
  await expect(keeper.copy(toBlob("base layer"))).rejects.toThrow("stopped");
});
