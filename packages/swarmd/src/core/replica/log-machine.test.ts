import type { Entry, Message, Snapshot } from "@swarmkit/raft";
import { expect, test } from "vitest";
import { type LogEffect, type LogInput, LogMachine } from "./log-machine.ts";
import type { Work } from "./replica.ts";
import type { SnapshotPolicy } from "./snapshot-machine.ts";

const confState = { voters: ["1", "2", "3"] };
const envelope = { from: "1", to: "2", term: 1 };
const heartbeat: Message = { type: "heartbeat", ...envelope, commit: 0, context: new Uint8Array() };
const answer: Message = { type: "vote-response", ...envelope, granted: true };

const entry = (index: number): Entry => ({
  type: "normal",
  index,
  term: 1,
  data: new Uint8Array(),
});

const snapshotAt = (index: number): Snapshot => ({
  metadata: { index, term: 1, confState },
  data: new Uint8Array(),
});

const encoded: LogInput = { type: "snapshot-encoded", data: new Uint8Array() };
const recorded: LogInput = { type: "snapshot-recorded" };
const written: LogInput = { type: "snapshot-written", isUnderNewKey: false };
const removed: LogInput = { type: "old-snapshots-removed" };
const failed: LogInput = { type: "snapshot-failed", error: new Error("disk full") };

/** A machine with a scripted replica. */
class Log {
  appliedIndex = 0;
  appliedBytes = 0;
  readonly beats: Message[] = [];
  readonly #machine: LogMachine;
  readonly #works: Work[] = [];
  #told: string[] = [];

  constructor(policy: SnapshotPolicy = {}) {
    const appliedIndex = (): number => this.appliedIndex;
    const appliedBytes = (): number => this.appliedBytes;
    this.#machine = new LogMachine({
      replica: {
        confState,
        get appliedIndex(): number {
          return appliedIndex();
        },
        get appliedBytes(): number {
          return appliedBytes();
        },
        takeWork: () => this.#works.shift(),
        takeBeats: () => this.beats.splice(0),
        apply: () => this.#told.push("apply"),
        saved: () => this.#told.push("saved"),
        snapshotSaved: ({ index }, kept) => this.#told.push(`compact ${index}, keep ${kept}`),
      },
      storage: { term: () => 1 },
      policy: () => policy,
      snapshotIndex: 0,
      isSnapshotUseful: () => false,
    });
  }

  /** The replica has this to save and send. */
  has(work: Partial<Work>): void {
    this.#works.push({
      early: [],
      snapshot: undefined,
      entries: [],
      hardState: undefined,
      mustSync: true,
      messages: [],
      ...work,
    });
  }

  /** What the replica is told, and then what the host is to do. */
  tell(input: LogInput): string {
    this.#told = [];
    const effects = this.#machine.step(input).map(describe);
    return [...this.#told, ...effects].filter((text) => text !== "").join("; ");
  }

  tellAll(...inputs: readonly LogInput[]): readonly string[] {
    return inputs.map((input) => this.tell(input));
  }
}

function describe(effect: LogEffect): string {
  switch (effect.type) {
    case "send":
      return effect.messages.map(({ type }) => `send ${type}`).join("; ");
    case "save":
      return ["save", ...effect.entries.map(({ index }) => index)].join(" ");
    case "record-snapshot":
      return `record ${effect.metadata.index}`;
    case "write-snapshot":
      return `write ${effect.snapshot.metadata.index}`;
    case "remove-old-snapshots":
      return `remove before ${effect.metadata.index}, keep ${effect.keepCount}`;
    case "snapshot-over":
      return `over ${effect.index}${effect.error === undefined ? "" : `: ${effect.error.message}`}`;
    case "fail":
      return `fail: ${effect.error.message}`;
    default:
      return effect.type;
  }
}

test("messages that need durability are sent after the save, others before; entries apply meanwhile", () => {
  const log = new Log();
  log.has({ early: [heartbeat], entries: [entry(1), entry(2)], messages: [answer] });
  expect(log.tellAll({ type: "wake" }, { type: "save-begun" }, { type: "save-finished" })).toEqual([
    "send heartbeat; save 1 2",
    "apply",
    "saved; send vote-response",
  ]);
  expect(log.tell({ type: "wake" })).toBe("");
});

test("heartbeats produced during a save are sent at the next tick", () => {
  const log = new Log();
  log.has({ entries: [entry(1)] });
  log.tell({ type: "wake" });
  log.beats.push(heartbeat);
  expect(log.tell({ type: "tick" })).toBe("flush; send heartbeat");
});

test("other work produced during a save waits for the next save", () => {
  const log = new Log();
  log.has({ entries: [entry(1)] });
  log.tell({ type: "wake" });
  log.has({ entries: [entry(2), entry(3)] });
  expect(
    log.tellAll(
      ...([{ type: "wake" }, { type: "save-begun" }, { type: "wake" }] as const),
      ...([{ type: "save-finished" }, { type: "wake" }] as const),
    ),
  ).toEqual(["", "apply", "", "saved", "save 2 3"]);
});

test("a leader's snapshot is on disk before the rest of its batch is saved or applied", () => {
  const log = new Log();
  log.has({ snapshot: snapshotAt(9), entries: [entry(10)], messages: [answer] });
  expect(
    log.tellAll(
      ...([{ type: "wake" }, recorded, written, removed] as const),
      ...([{ type: "save-begun" }, { type: "save-finished" }] as const),
    ),
  ).toEqual([
    "record 9",
    "write 9",
    "remove before 9, keep 0",
    "save 10",
    "apply",
    "saved; send vote-response",
  ]);
});

test("failing to save a leader's snapshot is fatal", () => {
  const log = new Log();
  log.has({ snapshot: snapshotAt(9) });
  expect(log.tellAll({ type: "wake" }, failed)).toEqual(["record 9", "fail: disk full"]);
});

/** Has a log take note that entries up to `index` are applied. */
function applyUpTo(log: Log, index: number): string {
  log.appliedIndex = index;
  log.has({});
  log.tellAll({ type: "wake" }, { type: "save-begun" });
  return log.tell({ type: "save-finished" });
}

test("a local snapshot is taken at the entry interval, without blocking the log", () => {
  const log = new Log({ snapshotIntervalEntries: 5, slowFollowerEntries: 2, oldSnapshotsMax: 1 });
  expect(applyUpTo(log, 4)).toBe("saved");
  expect(applyUpTo(log, 5)).toBe("saved; encode-snapshot");
  expect(log.tell(encoded)).toBe("record 5");
  // One at a time.
  expect(applyUpTo(log, 11)).toBe("saved");
  expect(log.tellAll(recorded, written, removed)).toEqual([
    "write 5",
    "compact 5, keep 2; remove before 5, keep 1",
    "over 5",
  ]);
  expect(log.tell({ type: "tick" })).toBe("flush; encode-snapshot");
});

test("a local snapshot is taken early when entries exceed the byte interval and the last snapshot", () => {
  const log = new Log({ snapshotIntervalBytes: 10 });
  log.appliedBytes = 10;
  expect(applyUpTo(log, 1)).toBe("saved; encode-snapshot");
  const large: LogInput = { type: "snapshot-encoded", data: new Uint8Array(20) };
  log.tellAll(large, recorded, written, removed);
  log.appliedBytes = 29;
  expect(applyUpTo(log, 2)).toBe("saved");
  log.appliedBytes = 30;
  expect(applyUpTo(log, 3)).toBe("saved; encode-snapshot");
});

test("by default a restart replays at most 32 MiB of entries", () => {
  const log = new Log();
  log.appliedBytes = 32 * 2 ** 20 - 1;
  expect(applyUpTo(log, 1)).toBe("saved");
  log.appliedBytes += 1;
  expect(applyUpTo(log, 2)).toBe("saved; encode-snapshot");
});

test("a leader's snapshot waits until the local one has finished or failed", () => {
  for (const [end, told] of [
    [removed, "over 5; record 9"],
    [failed, "over 5: disk full; record 9"],
  ] as const) {
    const log = new Log({ snapshotIntervalEntries: 5 });
    applyUpTo(log, 5);
    log.has({ early: [heartbeat], snapshot: snapshotAt(9) });
    expect(log.tell({ type: "wake" })).toBe("send heartbeat");
    log.tellAll(encoded, recorded, written);
    expect(log.tell(end)).toBe(told);
  }
});

test("a local snapshot that cannot be saved is retried after another interval", () => {
  const log = new Log({ snapshotIntervalEntries: 5 });
  applyUpTo(log, 5);
  expect(log.tellAll(encoded, failed)).toEqual(["record 5", "over 5: disk full"]);
  expect(applyUpTo(log, 9)).toBe("saved");
  expect(applyUpTo(log, 10)).toBe("saved; encode-snapshot");
});

test("a rotated data key is discarded after the first snapshot under the new key", () => {
  const log = new Log({ snapshotIntervalEntries: 0, oldSnapshotsMax: 3 });
  applyUpTo(log, 7);
  expect(log.tell({ type: "key-replaced", oldKeyIndex: 7 })).toBe("encode-snapshot");
  const writtenAnew: LogInput = { type: "snapshot-written", isUnderNewKey: true };
  const forgotten: LogInput = { type: "old-key-forgotten", isForgotten: true };
  expect(log.tellAll(encoded, recorded, writtenAnew, removed, forgotten, removed)).toEqual([
    "record 7",
    "write 7",
    "compact 7, keep 500; remove before 7, keep 3",
    "forget-old-key",
    "remove before 7, keep 0",
    "over 7",
  ]);
  expect(log.tell({ type: "tick" })).toBe("flush");
});

test("a key that could not be discarded is discarded after the next snapshot", () => {
  const log = new Log({ snapshotIntervalEntries: 5 });
  applyUpTo(log, 4);
  log.tell({ type: "key-replaced", oldKeyIndex: 4 });
  const writtenAnew: LogInput = { type: "snapshot-written", isUnderNewKey: true };
  log.tellAll(encoded, recorded, writtenAnew, removed);
  expect(log.tell({ type: "old-key-forgotten", isForgotten: false })).toBe("over 4");
  expect(applyUpTo(log, 9)).toBe("saved; encode-snapshot");
  log.tellAll(encoded, recorded, writtenAnew);
  expect(log.tell(removed)).toBe("forget-old-key");
});
