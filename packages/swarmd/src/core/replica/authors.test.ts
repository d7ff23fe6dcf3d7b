import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { WireWriter } from "../../shell/base/wire.ts";
import { replicaCodec } from "../../shell/manager/raft/replica-codec.ts";
import { aService, testEpoch } from "../../testing/builders.ts";
import { ManualLog } from "../../testing/manual-log.ts";
import { deriveEvents } from "../events/derive-events.ts";
import { parseEventLine, toEventLine } from "../events/event-line.ts";
import { refuse, succeed } from "../lib/outcome.ts";
import { createPrng } from "../lib/prng.ts";
import { ReplicatedStore } from "./replicated-store.ts";

/** Returns a store, and the author of each object according to its events. */
function createStore(log: ManualLog) {
  const store = new ReplicatedStore({ codec: replicaCodec, firstRequestId: 0n });
  const authors = new Map<string, string>();
  store.attach(log);
  store.onCommit((commit) => {
    for (const { event } of deriveEvents(commit, store.view(), testEpoch))
      authors.set(event.name, parseEventLine(toEventLine(event)).author);
  });
  return { store, authors };
}

function write(store: ReplicatedStore, author: string, names: readonly string[], isKept = true) {
  store.write(
    testEpoch,
    (tx) => {
      for (const name of names)
        tx.create("service", aService({ id: name, spec: { annotations: { name } } }));
      return isKept ? succeed(undefined) : refuse("aborted", "discarded");
    },
    () => undefined,
    author,
  );
}

test.each([1, 2, 3, 4, 5])(
  "transactions that share an entry keep their authors (seed %i)",
  (seed) => {
    const prng = createPrng(seed);
    const log = new ManualLog();
    log.isSaving = true;
    const leader = createStore(log);
    const expected = new Map<string, string>();
    for (let step = 0; step < 300; step += 1) {
      const author = ["", "root", "ann", "zoë@example.com"][Math.floor(prng() * 4)] ?? "";
      const names = Array.from({ length: prng() * 8 }, (_, index) => `s${step}-${index}`);
      const isKept = prng() < 0.9;
      write(leader.store, author, names, isKept);
      if (isKept) for (const name of names) expected.set(name, author);
      if (prng() < 0.03) log.takeWork();
    }
    log.takeWork();
    log.commitAll(leader.store);
    const follower = createStore(new ManualLog());
    for (const entry of log.entries) follower.store.applyEntry(entry);
    expect(log.entries.length).toBeLessThan(30);
    expect(leader.authors).toEqual(expected);
    expect(follower.authors).toEqual(expected);
  },
);

test("root's transactions add a few bytes to an entry, which SwarmKit's message skips", () => {
  const [plain, byRoot] = ["", "root"].map((author) => {
    const log = new ManualLog();
    log.isSaving = true;
    const { store } = createStore(log);
    for (let count = 0; count < 100; count += 1) write(store, author, [`s${count}`]);
    log.takeWork();
    expect(log.entries).toHaveLength(1);
    return log.entries[0]?.data ?? new Uint8Array();
  }) as [Uint8Array, Uint8Array];
  // Field 1000, with the span {end: 100, author: "root"}.
  expect(Buffer.from(byRoot.subarray(plain.length)).toString("hex")).toBe("c23e0810641a04726f6f74");
  const { decode } = getCodec("InternalRaftRequest");
  expect(decode(byRoot).action).toEqual(decode(plain).action);
});

test("an entry with malformed authors is applied without them", () => {
  const data = new WireWriter().bytes(1000, Uint8Array.of(0x0f)).finish();
  expect(replicaCodec.decodeEntry(data).authors).toBeUndefined();
});
