import { getCodec } from "@swarmkit/proto";
import { beforeEach, describe, expect, test } from "vitest";
import { replicaCodec } from "../../shell/manager/raft/replica-codec.ts";
import { aService, testEpoch } from "../../testing/builders.ts";
import { ManualLog } from "../../testing/manual-log.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { changesPerTransactionMax, transactionBytesMax } from "../store/limits.ts";
import type { Batch, Commit, ReadView, WriteTransaction } from "../store/types.ts";
import { ReplicatedStore } from "./replicated-store.ts";

let log: ManualLog;
let store: ReplicatedStore;

beforeEach(() => {
  log = new ManualLog();
  store = new ReplicatedStore({ codec: replicaCodec, firstRequestId: 0n });
  store.attach(log);
});

function write<T>(change: (transaction: WriteTransaction) => Outcome<T>): Promise<Outcome<T>> {
  return new Promise((resolve) => store.write(testEpoch, change, resolve));
}

function batch(run: (batch: Batch) => void): Promise<boolean> {
  return new Promise((resolve) => {
    if (!store.batch(testEpoch, run, resolve)) resolve(false);
  });
}

function readFresh(): Promise<Outcome<ReadView>> {
  return new Promise((resolve) => store.readFresh(resolve));
}

function create(name: string) {
  return (transaction: WriteTransaction) => {
    const service = aService({ id: name, spec: { annotations: { name } } });
    const done = transaction.create("service", service);
    return done.ok ? succeed(name) : refuse("already-exists", done.message);
  };
}

test("the store reports a backlog until in-flight writes are committed or abandoned", () => {
  const labels = { text: "x".repeat(100_000) };
  const writeMuch = (name: string): void => {
    store.batch(testEpoch, (batch) => {
      for (let count = 0; count < 25; count += 1) {
        const id = `${name}${count}`;
        const service = aService({ id, spec: { annotations: { name: id, labels } } });
        batch.update((transaction) => void transaction.create("service", service));
      }
    });
  };
  expect(store.isBehind).toBe(false);
  for (const end of [() => log.commitAll(store), () => store.abandon()]) {
    writeMuch(String(end));
    expect(store.isBehind).toBe(true);
    end();
    expect(store.isBehind).toBe(false);
  }
});

describe("writes", () => {
  test("a write is acknowledged and visible only once it is committed", async () => {
    let answer: unknown;
    const writing = write(create("a")).then((outcome) => {
      answer = outcome;
    });
    await Promise.resolve();
    expect([answer, store.view().count("service")]).toEqual([undefined, 0]);
    log.commitAll(store);
    await writing;
    expect([answer, store.view().count("service")]).toEqual([{ ok: true, value: "a" }, 1]);
  });

  test("writes are pipelined, and each sees the preceding ones", async () => {
    const writes = [write(create("a")), write(create("b")), write(create("a"))];
    expect(log.entries.length).toBe(2);
    log.commitAll(store);
    expect((await Promise.all(writes)).map(({ ok }) => ok)).toEqual([true, true, false]);
  });

  test("a refused write leaves nothing in the log", async () => {
    const writing = write(() => refuse("not-found", "no"));
    log.confirmRead(store);
    expect(await writing).toEqual(refuse("not-found", "no"));
    expect(log.entries).toEqual([]);
  });

  test("of two updates of one version that are in flight together, one wins", async () => {
    const made = write(create("a"));
    log.commitAll(store);
    await made;
    const service = store.view().get("service", "a") ?? aService();
    const writes = [1, 2].map((replicas) =>
      write((transaction) => {
        const spec = { ...service.spec, replicated: { replicas } };
        const done = transaction.update("service", { ...service, spec });
        return done.ok ? succeed(replicas) : refuse("unknown", done.message);
      }),
    );
    log.commitAll(store);
    expect(await Promise.all(writes)).toEqual([
      succeed(1),
      refuse("unknown", "update out of sequence"),
    ]);
    expect(store.view().get("service", "a")?.spec.replicated).toEqual({ replicas: 1 });
  });

  test("the entry holds the change with its own index as its version", async () => {
    const writing = write(create("a"));
    log.commitAll(store);
    await writing;
    const [entry] = log.entries;
    const { action } = getCodec("InternalRaftRequest").decode(entry?.data ?? new Uint8Array());
    expect(action).toMatchObject([
      { action: "STORE_ACTION_CREATE", service: { id: "a", meta: { version: { index: 1 } } } },
    ]);
  });

  test("if the log aborts during a commit callback, each write is answered once and commits still apply", () => {
    const answers: string[] = [];
    for (const name of ["a", "b", "c"]) {
      store.write(testEpoch, create(name), (outcome) =>
        answers.push(`${name}: ${outcome.ok ? "done" : outcome.code}`),
      );
    }
    let reactions = 0;
    store.onCommit(() => {
      reactions += 1;
      const name = `reaction ${reactions}`;
      const react = (batch: Batch): void =>
        batch.update((transaction) => void create(name)(transaction));
      store.batch(testEpoch, react, (isDone) => answers.push(`${name}: ${isDone}`));
    });
    log.isStopped = true;
    log.commitAll(store);
    expect(store.view().count("service")).toBe(3);
    expect(answers.toSorted()).toEqual([
      "a: done",
      "b: unavailable",
      "c: unavailable",
      "reaction 1: false",
      "reaction 2: false",
      "reaction 3: false",
    ]);
  });
});

/** What each entry has written, once all are committed. */
function commitAll(): readonly (readonly string[])[] {
  const written: string[][] = [];
  const forget = store.onCommit(({ events }) => {
    written.push(events.map(({ object }) => object.id));
  });
  log.takeWork();
  log.commitAll(store);
  forget();
  return written;
}

function scale(id: string, replicas: number, seen?: number) {
  return (transaction: WriteTransaction): Outcome<number | undefined> => {
    const service = transaction.get("service", id) ?? aService();
    const meta = { ...service.meta, version: { index: seen ?? service.meta.version.index } };
    const spec = { ...service.spec, replicated: { replicas } };
    const done = transaction.update("service", { ...service, meta, spec });
    if (!done.ok) return refuse("unknown", done.message);
    return succeed(transaction.get("service", id)?.meta.version.index);
  };
}

describe("writes that arrive during a save", () => {
  beforeEach(() => {
    log.isSaving = true;
  });

  test("share an entry, and each gets its own result", async () => {
    const writes = ["a", "b", "a", "c"].map((name) => write(create(name)));
    expect(log.entries).toEqual([]);
    expect(commitAll()).toEqual([["a", "b", "c"]]);
    expect((await Promise.all(writes)).map(({ ok }) => ok)).toEqual([true, true, false, true]);
  });

  test("leave nothing in the entry when they are rejected midway or throw", async () => {
    void write(create("a"));
    void write((transaction) =>
      create("b")(transaction).ok ? refuse("unknown", "no") : succeed(0),
    );
    const failing = write((transaction) => {
      create("c")(transaction);
      throw new Error("planted");
    });
    await expect(failing).rejects.toThrow("planted");
    expect(commitAll()).toEqual([["a"]]);
    expect(store.view().count("service")).toBe(1);
  });

  test("never give two states of an object the same version", async () => {
    void write(create("a"));
    const writes = [scale("a", 1), scale("a", 2), scale("a", 3, 2)].map(write);
    expect(commitAll()).toEqual([["a"], ["a"], ["a"]]);
    expect(await Promise.all(writes)).toEqual([
      succeed(2),
      succeed(3),
      refuse("unknown", "update out of sequence"),
    ]);
  });

  test("start a new entry at the change limit", () => {
    for (let count = 0; count <= changesPerTransactionMax; count += 1) {
      void write(create(`s${count}`));
    }
    expect(commitAll().map(({ length }) => length)).toEqual([changesPerTransactionMax, 1]);
  });

  test("start a new entry at the size limit, and are rejected if they fit in none", async () => {
    const writes = [0.3, 0.3, 0.3, 1].map((share, id) => {
      const labels = { text: "x".repeat(share * transactionBytesMax) };
      const service = aService({ id: `${id}`, spec: { annotations: { name: `s${id}`, labels } } });
      return write((transaction) => succeed(transaction.create("service", service)));
    });
    expect(commitAll()).toEqual([["0", "1"], ["2"]]);
    expect(await writes.at(-1)).toMatchObject({ message: expect.stringContaining("too large") });
    expect(store.isBehind).toBe(false);
  });

  test("keep their order relative to the leader's own updates", () => {
    void write(create("a"));
    void batch(() => undefined);
    void write(create("b"));
    void batch((own) => own.update(create("c")));
    void write(create("d"));
    expect(commitAll()).toEqual([["a", "b"], ["c"], ["d"]]);
  });

  test("are proposed together with a membership change that follows them", () => {
    void write(create("a"));
    const change = { id: "1", type: "add-node", nodeId: "7", context: new Uint8Array() } as const;
    store.changeMembership(change, () => undefined);
    log.takeWork();
    expect(log.entries.map(({ isConfChange }) => isConfChange)).toEqual([false, true]);
  });

  test("can be retried elsewhere if leadership is lost before they are proposed", async () => {
    const writes = [write(create("a")), write(create("b"))];
    log.takeWork();
    writes.push(write(create("c")), write(create("d")));
    store.abandon();
    log.takeWork();
    expect(log.entries).toHaveLength(1);
    expect((await Promise.all(writes)).map((outcome) => outcome.ok || outcome.code)).toEqual([
      "unavailable",
      "unavailable",
      "not-leader",
      "not-leader",
    ]);
  });
});

describe("lost leadership", () => {
  const lost = "raft: failed to process the request: node lost leader status";

  test("in-flight writes fail, and leave no state behind", async () => {
    const writing = write(create("a"));
    store.abandon();
    expect(await writing).toEqual(refuse("unavailable", lost));
    expect(store.view().count("service")).toBe(0);
  });

  test("an abandoned entry that is committed after all is applied", async () => {
    const writing = write(create("a"));
    store.abandon();
    log.commitAll(store);
    await writing;
    expect(store.view().count("service")).toBe(1);
  });

  test("a follower refuses writes", async () => {
    log.isLeader = false;
    expect(await write(create("a"))).toEqual(refuse("not-leader", lost));
    expect(await readFresh()).toEqual(refuse("not-leader", lost));
  });
});

describe("a closed log", () => {
  test("a multi-entry batch is abandoned as a whole", async () => {
    log.isStopped = true;
    const done = batch((batch) => {
      for (let number = 0; number < 450; number += 1) {
        batch.update((transaction) => void create(`s${number}`)(transaction));
      }
    });
    expect(await done).toBe(false);
    log.isStopped = false;
    void batch((batch) => batch.update((tx) => void create("a")(tx)));
    log.commitAll(store);
    expect(store.view().count("service")).toBe(1);
  });
});

describe("a full log", () => {
  test("internal updates wait for capacity and keep their order", () => {
    log.capacity = 2;
    for (let number = 0; number < 10; number += 1) {
      void batch((batch) => batch.update((tx) => void create(`s${number}`)(tx)));
    }
    expect(log.entries.length).toBe(2);
    const commits: Commit[] = [];
    store.onCommit((commit) => commits.push(commit));
    log.commitAll(store);
    const ids = commits.map(({ events }) => events[0]?.object.id);
    expect(ids).toEqual(Array.from({ length: 10 }, (_, number) => `s${number}`));
  });

  test("external callers are told to retry", async () => {
    log.capacity = 1;
    for (let number = 0; number <= 65; number += 1) {
      void batch((batch) => batch.update((tx) => void create(`s${number}`)(tx)));
    }
    expect(await write(create("a"))).toMatchObject({ code: "resource-exhausted" });
    log.commitAll(store);
    const writing = write(create("a"));
    log.commitAll(store);
    expect(await writing).toMatchObject({ ok: true });
  });
});

describe("a rejected or no-op write", () => {
  const lost = "raft: failed to process the request: node lost leader status";

  test("is answered only once the in-flight state that it read is committed", async () => {
    const made = write(create("a"));
    let answer: unknown;
    const again = write(create("a")).then((outcome) => {
      answer = outcome;
    });
    await Promise.resolve();
    expect(answer).toBeUndefined();
    log.commitAll(store);
    await Promise.all([made, again]);
    expect(answer).toMatchObject({ ok: false, code: "already-exists" });
  });

  test("fails with a not-leader error if the state that it read is abandoned", async () => {
    const made = write(create("a"));
    const again = write(create("a"));
    store.abandon();
    expect(await made).toEqual(refuse("unavailable", lost));
    expect(await again).toEqual(refuse("not-leader", lost));
  });
});

describe("linearizable reads", () => {
  test("wait for quorum confirmation, and share one request", async () => {
    const reads = [readFresh(), readFresh(), readFresh()];
    expect(log.reads.length).toBe(1);
    log.confirmRead(store);
    expect(log.reads.length).toBe(1);
    log.confirmRead(store);
    expect((await Promise.all(reads)).map(({ ok }) => ok)).toEqual([true, true, true]);
  });

  test("are retried when there is no response", async () => {
    const read = readFresh();
    log.reads.length = 0;
    for (let tick = 0; tick < 5; tick += 1) store.tick();
    log.confirmRead(store);
    expect((await read).ok).toBe(true);
  });

  test("fail when leadership is lost", async () => {
    const reads = [readFresh(), readFresh()];
    store.abandon();
    for (const read of reads) expect(await read).toMatchObject({ ok: false, code: "not-leader" });
  });
});

describe("membership changes", () => {
  const change = { id: "1", type: "remove-node", nodeId: "7", context: new Uint8Array() } as const;
  const changed = (): Promise<Outcome<void>> =>
    new Promise((resolve) => store.changeMembership(change, resolve));

  test("are ordered with transactions in the log", async () => {
    const before = write(create("a"));
    const changing = changed();
    const after = write(create("b"));
    expect(log.entries.map(({ isConfChange }) => isConfChange)).toEqual([false, true, false]);
    log.commitAll(store);
    expect([await before, await changing, await after].map(({ ok }) => ok)).toEqual([
      true,
      true,
      true,
    ]);
    expect(store.view().count("service")).toBe(2);
  });

  test("wait while transactions wait for capacity", async () => {
    log.capacity = 1;
    const writes = [write(create("a")), write(create("b"))];
    const changing = changed();
    log.commitAll(store);
    expect(log.entries.map(({ isConfChange }) => isConfChange)).toEqual([false, false, true]);
    expect(await changing).toEqual(succeed(undefined));
    await Promise.all(writes);
  });

  test("fail when leadership is lost, and report whether they can be retried", async () => {
    const logged = changed();
    log.isTransferring = true;
    const waiting = changed();
    store.abandon();
    expect(await logged).toMatchObject({ ok: false, code: "unavailable" });
    expect(await waiting).toMatchObject({ ok: false, code: "not-leader" });
  });
});

describe("a leadership transfer", () => {
  test("holds back proposals, and accepts them again if it fails", async () => {
    log.isTransferring = true;
    const writing = write(create("a"));
    expect(log.entries).toEqual([]);
    log.isTransferring = false;
    store.tick();
    log.commitAll(store);
    expect(await writing).toEqual(succeed("a"));
  });
});
