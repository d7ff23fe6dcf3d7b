import { beforeEach, expect, test } from "vitest";
import type { ReplicatedStore } from "../../../core/replica/replicated-store.ts";
import { aCluster, aNode } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import type { ManualLog } from "../../../testing/manual-log.ts";
import { systemClock } from "../../base/clock.ts";
import { StoreClient } from "../store/store-client.ts";
import { CaApi } from "./ca-api.ts";

let log: ManualLog;
let store: ReplicatedStore;
let ca: CaApi;

beforeEach(() => {
  ({ log, store } = createLedStore((transaction) => {
    transaction.create("cluster", aCluster({ id: "cluster1" }));
    const certificate = { status: { state: "PENDING" } } as const;
    transaction.create("node", aNode({ id: "node7", certificate }));
  }));
  ca = new CaApi({ store: new StoreClient(store, systemClock), ids: () => "id" });
  store.onCommit((commit) => ca.handle(commit));
  ca.start();
});

test("a pending certificate request is answered once it is signed", async () => {
  const answer = ca.getStatus({ nodeId: "node7" }, new AbortController().signal);
  log.confirmRead(store);
  while (ca.load.used === 0) await new Promise(setImmediate);
  store.batch(0, (batch) =>
    batch.update((transaction) => {
      const node = transaction.get("node", "node7");
      if (node === undefined) return;
      const certificate = { ...node.certificate, status: { state: "ISSUED", err: "" } } as const;
      transaction.update("node", { ...node, certificate });
    }),
  );
  log.commitAll(store);
  expect(await answer).toMatchObject({ ok: true, value: { status: { state: "ISSUED" } } });
  expect(ca.load.used).toBe(0);
});

test("a manager that loses leadership fails all pending requests", async () => {
  const answer = ca.getStatus({ nodeId: "node7" }, new AbortController().signal);
  log.confirmRead(store);
  while (ca.load.used === 0) await new Promise(setImmediate);
  ca.stop();
  expect(await answer).toMatchObject({ ok: false, code: "not-leader" });
});

test("a request that is canceled before quorum confirmation releases its capacity", async () => {
  const caller = new AbortController();
  const answer = ca.getStatus({ nodeId: "node7" }, caller.signal);
  caller.abort();
  log.confirmRead(store);
  expect(await answer).toMatchObject({ ok: false, code: "aborted" });
  expect(ca.load.used).toBe(0);
});
