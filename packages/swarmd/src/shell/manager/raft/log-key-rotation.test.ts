import { expect, test } from "vitest";
import { SnapshotMachine } from "../../../core/replica/snapshot-machine.ts";
import { silentLogger } from "../../base/log.ts";
import type { DataKeys } from "../../identity/keys/data-keys.ts";
import { beginKeyRotation } from "./log-key-rotation.ts";
import { openRaftLog, type RaftLog } from "./raft-log.ts";
import { Snapshotter } from "./snapshotter.ts";
import { MemoryDisk } from "./testing/memory-disk.ts";
import { testKey } from "./testing/recording-host.ts";
import { parseSegmentName } from "./wal/wal-segment-name.ts";

const newKey = new Uint8Array(32).fill(9);
const directories = { wal: "/raft/wal", snapshots: "/raft/snap" };

/** A disk, and beside it the key file's headers, which change as a whole. */
class KeyedDisk {
  readonly disk: MemoryDisk;
  keys: DataKeys;
  /** Operations until everything fails; the key file's changes count as well. */
  stepsLeft = Number.POSITIVE_INFINITY;

  constructor(disk: MemoryDisk, keys: DataKeys) {
    this.disk = disk;
    this.keys = keys;
    disk.fault = () => this.step();
  }

  /** What a killed process leaves. */
  copy(): KeyedDisk {
    return new KeyedDisk(this.disk.copy(), this.keys);
  }

  setKeys(keys: DataKeys): void {
    const failure = this.step();
    if (failure !== undefined) throw failure;
    this.keys = keys;
  }

  async open(): Promise<OpenLog> {
    const log = await openRaftLog({
      files: this.disk,
      directories,
      keys: this.keys,
      segmentBytes: 2048,
      log: silentLogger,
      isJoining: false,
      self: { raftId: "7", nodeId: "node", addr: "host:1" },
      keyRotated: async () => this.setKeys({ current: this.keys.pending ?? this.keys.current }),
    });
    return new OpenLog(log);
  }

  step(): Error | undefined {
    this.stepsLeft -= 1;
    return this.stepsLeft < 0 ? new Error("killed") : undefined;
  }
}

/** A log in use: what is applied is what was appended last. */
class OpenLog {
  readonly files: RaftLog;
  readonly #machine: SnapshotMachine;
  #appliedIndex = 0;

  constructor(log: RaftLog) {
    this.files = log;
    const confState = { voters: ["7"] };
    const appliedIndex = (): number => this.#appliedIndex;
    this.#machine = new SnapshotMachine({
      replica: {
        confState,
        appliedBytes: 0,
        get appliedIndex(): number {
          return appliedIndex();
        },
        snapshotSaved: () => undefined,
      },
      storage: { term: () => 1 },
      policy: () => ({ snapshotIntervalEntries: 1, oldSnapshotsMax: 1 }),
      snapshotIndex: log.snapshot?.metadata.index ?? 0,
      oldKeyIndex: log.keys.isRotating ? log.wal.highestIndex : undefined,
      isSnapshotUseful: () => false,
    });
  }

  beginRotation(key: Uint8Array): void {
    beginKeyRotation(this.files, key);
    this.#machine.beginKeyRotation(this.files.wal.highestIndex);
  }

  async append(index: number): Promise<void> {
    const { wal } = this.files;
    const data = new Uint8Array(100).fill(index);
    wal.append([{ index, term: 1, type: "normal", data }], { term: 1, vote: "7", commit: index });
    await wal.flush({ sync: true });
    this.#appliedIndex = index;
  }

  /** Answers whether that ended a rotation. Rejects when anything of it could not be done. */
  async takeSnapshot({ keyRotated }: Pick<RaftLog, "keyRotated"> = this.files): Promise<boolean> {
    const { isRotating } = this.files.keys;
    const snapshotter = new Snapshotter({
      raftLog: { ...this.files, keyRotated },
      log: silentLogger,
      encodeState: async () => Uint8Array.of(this.#appliedIndex),
    });
    let isKeyKept = false;
    let [effect] = this.#machine.takeIfDue();
    while (effect !== undefined) {
      const input = await snapshotter.perform(effect);
      if (input.type === "old-key-forgotten") isKeyKept = !input.isForgotten;
      [effect] = this.#machine.step(input);
    }
    if (isKeyKept) throw new Error("the old key is still there");
    return isRotating && !this.files.keys.isRotating;
  }
}

/** Twenty entries with a snapshot at ten, all under the first key. */
async function writeLog(): Promise<KeyedDisk> {
  const keyed = new KeyedDisk(new MemoryDisk(), { current: testKey });
  const log = await keyed.open();
  for (let index = 2; index <= 20; index += 1) {
    await log.append(index);
    if (index === 10) await log.takeSnapshot();
  }
  await log.files.wal.close();
  return keyed;
}

/** As swarmd does it: the key file first, then the log, then a snapshot. Answers the last entry saved. */
async function rotate(keyed: KeyedDisk, saved: (index: number) => void): Promise<void> {
  const log = await keyed.open();
  keyed.setKeys({ current: testKey, pending: newKey });
  log.beginRotation(newKey);
  for (let index = 21; index <= 24; index += 1) {
    await log.append(index);
    saved(index);
  }
  await log.takeSnapshot();
  await log.append(25);
  saved(25);
  await log.files.wal.close();
}

/** The index that a start has the state of, and the data of all entries, all checked. */
async function readBack(keyed: KeyedDisk): Promise<number> {
  const { snapshot, storage, wal } = (await keyed.open()).files;
  const snapshotIndex = snapshot?.metadata.index ?? 0;
  if (snapshot !== undefined) expect([...snapshot.data]).toEqual([snapshotIndex]);
  const last = storage.lastIndex();
  for (let index = snapshotIndex + 1; index <= last; index += 1) {
    const [entry] = storage.entries(index, index + 1, Number.POSITIVE_INFINITY) as readonly {
      readonly data: Uint8Array;
    }[];
    expect(entry?.data[0]).toBe(index);
  }
  await wal.close();
  return last;
}

test("a rotation ends with a snapshot, and no data under the old key remains", async () => {
  const keyed = await writeLog();
  await rotate(keyed, () => undefined);
  expect(keyed.keys).toEqual({ current: newKey });
  expect(await keyed.disk.list(directories.snapshots)).toHaveLength(1);
  expect(await readBack(keyed)).toBe(25);
  // What was written up to entry 20 is gone with its segments, and none is kept to spare.
  const [first] = await keyed.disk.list(directories.wal);
  expect(parseSegmentName(first ?? "")?.firstIndex).toBeGreaterThan(20);
});

test("a crash at any step of a rotation loses nothing, and the rotation resumes", async () => {
  const start = await writeLog();
  let isDone = false;
  for (let steps = 0; !isDone; steps += 1) {
    const keyed = start.copy();
    keyed.stepsLeft = steps;
    let savedIndex = 20;
    isDone = await rotate(keyed, (index) => {
      savedIndex = index;
    }).then(
      () => true,
      () => false,
    );
    const left = keyed.copy();
    const last = await readBack(left);
    expect(last, `step ${steps}`).toBeGreaterThanOrEqual(savedIndex);
    // A rotation that goes on ends as any other; one that was over is ended by the start alone.
    const log = await left.open();
    const isRotating = log.files.keys.isRotating;
    if (isRotating) {
      await log.append(last + 1);
      expect(await log.takeSnapshot(), `step ${steps}`).toBe(true);
    }
    await log.files.wal.close();
    expect(left.keys.pending, `step ${steps}`).toBeUndefined();
    expect(await readBack(left)).toBe(isRotating ? last + 1 : last);
  }
  expect(start.keys).toEqual({ current: testKey });
});

test("a crash while restarting during a rotation loses nothing", async () => {
  const begun = await writeLog();
  begun.setKeys({ current: testKey, pending: newKey });
  const log = await begun.open();
  await log.append(21);
  await log.files.wal.close();
  let isDone = false;
  for (let steps = 0; !isDone; steps += 1) {
    const keyed = begun.copy();
    keyed.stepsLeft = steps;
    isDone = await goOn(keyed).then(
      () => true,
      () => false,
    );
    expect(await readBack(keyed.copy()), `step ${steps}`).toBeGreaterThanOrEqual(21);
    if (isDone) expect(keyed.keys).toEqual({ current: newKey });
  }
});

async function goOn(keyed: KeyedDisk): Promise<void> {
  const log = await keyed.open();
  await log.append(22);
  await log.takeSnapshot();
  await log.files.wal.close();
}

test("a failed key file update keeps both keys, and the next snapshot retries", async () => {
  const keyed = await writeLog();
  keyed.setKeys({ current: testKey, pending: newKey });
  const log = await keyed.open();
  await log.append(21);
  const keyRotated = (): Promise<void> => Promise.reject(new Error("full"));
  await expect(log.takeSnapshot({ keyRotated })).rejects.toThrow("the old key is still there");
  expect(log.files.keys.isRotating).toBe(true);
  await log.append(22);
  expect(await log.takeSnapshot()).toBe(true);
  await log.files.wal.close();
  expect(await readBack(keyed)).toBe(22);
});
