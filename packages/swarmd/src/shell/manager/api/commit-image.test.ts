import { createHash } from "node:crypto";
import { getCodec } from "@swarmkit/proto";
import type { CommitImageRequest } from "@swarmkit/proto/types";
import { noGrantFields, readGrant } from "@swarmkit/spec/access";
import { formatManifest } from "@swarmkit/spec/images";
import { featureLabel } from "@swarmkit/spec/policies";
import { expect, onTestFinished, test } from "vitest";
import { aNode, testEpoch } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { BlobFiles } from "../images/blob-files.ts";
import { BlobKeeper } from "../images/blob-keeper.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { BlobApi } from "./blob-api.ts";
import { type CommitImageOptions, commitImage } from "./commit-image.ts";

const hash = (text: string): string => createHash("sha256").update(text).digest("hex");
const toBlob = (text: string) => ({ digest: `sha256:${hash(text)}`, size: text.length });
const prove = (...texts: string[]) =>
  Object.fromEntries(
    texts.map((text) => [toBlob(text).digest, hash(`swarmkit blob proof\n${text}`)]),
  );

const platform = { os: "linux", architecture: "amd64" };
const [config, layer] = [JSON.stringify(platform), "the code of the shop"];
const manifest = formatManifest({
  config: toBlob(config),
  layers: [{ ...toBlob(layer), compression: "none" }],
});

/** Returns a function that commits the image, whose blobs are on the manager, as a deployer of the stacks. */
async function startManager() {
  const directory = makeTempDir();
  onTestFinished(() => directory.remove());
  const files = new BlobFiles(directory.path);
  for (const text of [config, layer, manifest])
    await files.write(toBlob(text), async function* () {
      yield Buffer.from(text);
    });
  const engine = { labels: { [featureLabel("pushed-images")]: "true" } };
  const { log, store } = createLedStore((tx) =>
    tx.create("node", aNode({ description: { platform, engine } })),
  );
  const [view, { signal }] = [() => store.view(), new AbortController()];
  const keeper = new BlobKeeper({
    files,
    view,
    peers: () => [],
    signal,
    clock: new ManualClock(),
    log: silentLogger,
  });
  const peers = { replicate: async () => undefined, findLacking: async () => [] };
  const write: CommitImageOptions["store"]["write"] = (run) =>
    new Promise((resolve) => {
      store.write(testEpoch, run, resolve);
      log.commitAll(store);
      log.confirmRead(store);
    });
  const blobs = new BlobApi({ files, keeper, view, peers });
  return (stacks: string, fields: Partial<CommitImageRequest> = {}) => {
    const grant = readGrant({ ...noGrantFields, role: "deployer", stacks });
    const principal = {
      ...grant,
      kind: "user",
      name: "ci",
      keyId: "",
      expiresAt: Infinity,
    } as const;
    const caller = { nodeId: "", role: undefined, address: "", principal } as const;
    const request = getCodec("CommitImageRequest").create({
      name: "app:1",
      manifest: toBlob(manifest),
      ...fields,
    });
    return commitImage(
      request,
      { caller, signal },
      { store: { view, write }, blobs, peers, wallNow: () => testEpoch },
    );
  };
}

test("a deployer commits only blobs that it proves to have, or that its stack has already", async () => {
  const commit = await startManager();
  const texts = [manifest, config, layer];
  const stored = { image: `swarm.localhost/app:1@${toBlob(manifest).digest}`, needsProofs: false };
  expect(await commit("shop", { proofs: prove(...texts) })).toEqual(stored);
  expect(await commit("shop")).toEqual(stored);
  expect(await commit("blog")).toEqual({ image: "", needsProofs: true });
  for (const lacked of texts) {
    const proofs = prove(...texts.filter((text) => text !== lacked));
    for (const guess of [{}, { [toBlob(lacked).digest]: hash(lacked) }])
      await expect(commit("blog", { proofs: { ...proofs, ...guess } })).rejects.toThrow(
        /^proofs: /,
      );
  }
  expect(await commit("blog", { proofs: prove(...texts) })).toEqual(stored);
});

test("a deployer of several stacks must choose one", async () => {
  const commit = await startManager();
  await expect(commit("blog,wiki", { isShared: true })).rejects.toThrow(
    "--stack with one of blog, wiki",
  );
});
