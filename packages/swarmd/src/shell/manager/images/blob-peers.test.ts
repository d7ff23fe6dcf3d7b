import { reportedLabels } from "@swarmkit/spec/labels";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { expect, onTestFinished, test } from "vitest";
import { aNode } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { BlobPeers } from "./blob-peers.ts";
import { managerTrust, startBlobServer } from "./testing/blob-server.ts";

/** `old` is a manager that does not store images. */
type Kind = "ok" | "full" | "hung" | "crashing" | "old";

async function prepare(kinds: readonly Kind[]) {
  const [api, stopping] = [new ControlCaller(), new AbortController()];
  onTestFinished(() => stopping.abort());
  const members = await Promise.all(
    kinds.map(async (kind, index) => {
      const server = await startBlobServer({
        FindBlobs: ({ digests }) => {
          if (kind === "crashing") throw new RefusalError("unavailable", "stopping");
          const stateOf = (digest) => ({ isComplete: digest === `on-${index}`, receivedBytes: 0 });
          return { blobs: digests.map(stateOf) };
        },
        ReplicateBlobs: async () => {
          if (kind === "ok") return {};
          if (kind === "crashing") server.kill();
          else if (kind !== "hung") throw new RefusalError("failed-precondition", "no space");
          return await new Promise<never>(() => undefined);
        },
      });
      onTestFinished(server.kill);
      const id = `${kind}-${index}`;
      const labels = kind === "old" ? {} : { [reportedLabels.features]: leaderFeatures.join(",") };
      api.add("node", aNode({ id, description: { engine: { labels } } }));
      const { addr } = server.member;
      return { raftId: id, nodeId: id, addr, isLeader: false, reachability: "REACHABLE" } as const;
    }),
  );
  const peers = new BlobPeers({
    nodeId: "self",
    members: () => members,
    view: () => api.store.view(),
    trust: () => managerTrust,
    signal: stopping.signal,
  });
  return { peers, stopping };
}

test.each<[Kind[]]>([[["old"]], [["hung", "ok"]], [["full", "crashing", "ok", "ok"]]])(
  "replication needs only a majority of the managers that store images: %j",
  async (kinds) => {
    const { peers } = await prepare(kinds);
    await expect(peers.replicate([])).resolves.toBeUndefined();
  },
);

test.each<[Kind[], RegExp]>([
  [["crashing"], /crashing-0: /],
  [["ok", "full", "full"], /full-\d: no space; full-\d: no space/],
  [["hung", "full", "full"], /full-\d: no space; full-\d: no space/],
])("replication fails as soon as a majority is impossible: %j", async (kinds, reasons) => {
  const { peers } = await prepare(kinds);
  await expect(peers.replicate([])).rejects.toMatchObject({
    code: "failed-precondition",
    message: expect.stringMatching(reasons),
  });
});

test("stopping the manager fails a replication to a peer that hangs", async () => {
  const { peers, stopping } = await prepare(["hung"]);
  const replicated = peers.replicate([]);
  stopping.abort();
  await expect(replicated).rejects.toThrow("too few managers");
});

test.each<[Kind[], string[]]>([
  [["ok", "ok", "old"], ["on-2"]],
  [["ok", "crashing"], []],
])("a blob is missing only if every manager says so: %j", async (kinds, lacking) => {
  const { peers } = await prepare(kinds);
  expect(await peers.findLacking(["on-0", "on-1", "on-2"])).toEqual(lacking);
});
