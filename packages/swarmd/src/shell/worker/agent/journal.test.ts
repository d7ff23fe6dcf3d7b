import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { StoredTask } from "../../../core/agent/worker.ts";
import { aTask } from "../../../testing/builders.ts";
import { type Logger, silentLogger } from "../../base/log.ts";
import { Journal } from "./journal.ts";
import { encodeJournalRecord } from "./journal-record.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "journal-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

function aStored(id: string, isAssigned = true): StoredTask {
  return { task: aTask({ id, status: { state: "RUNNING", err: "again" } }), isAssigned };
}

/** A logger that keeps the errors. */
function errorsOf(errors: string[]): Logger {
  return { ...silentLogger, error: (message) => errors.push(message) };
}

describe("the journal", () => {
  test("returns stored tasks after a restart, sorted by ID", async () => {
    const journal = await Journal.open(directory, silentLogger);
    journal.put(aStored("b"));
    journal.put(aStored("a", false));
    await journal.flush();
    const again = await Journal.open(directory, silentLogger);
    expect(await again.load()).toEqual([aStored("a", false), aStored("b")]);
  });

  test("does not store registry credentials", async () => {
    const pullOptions = { registryAuth: "c2VjcmV0" };
    const task = aTask({ id: "a", spec: { container: { image: "nginx", pullOptions } } });
    const record = Buffer.from(encodeJournalRecord({ task, isAssigned: true }));
    expect(record.includes("nginx")).toBe(true);
    expect(record.includes("c2VjcmV0")).toBe(false);
  });

  test("keeps the last of many consecutive writes, and no temporary file", async () => {
    const journal = await Journal.open(directory, silentLogger);
    for (let slot = 0; slot < 50; slot += 1) {
      journal.put({ task: aTask({ id: "a", slot }), isAssigned: true });
    }
    await journal.flush();
    expect((await journal.load())[0]?.task.slot).toBe(49);
    expect(readdirSync(directory)).toEqual(["a.pb"]);
  });

  test("deletes a task that is removed right after it was written", async () => {
    const journal = await Journal.open(directory, silentLogger);
    journal.put(aStored("a"));
    journal.delete("a");
    await journal.flush();
    expect(readdirSync(directory)).toEqual([]);
  });

  test("ignores and removes partial files from a crash", async () => {
    const record = encodeJournalRecord(aStored("a"));
    writeFileSync(join(directory, "a.pb.tmp"), record.subarray(0, record.length / 2));
    const journal = await Journal.open(directory, silentLogger);
    expect(await journal.load()).toEqual([]);
    expect(readdirSync(directory)).toEqual([]);
  });

  test("writes nothing outside its directory, regardless of the task ID", async () => {
    mkdirSync(join(directory, "tasks"));
    const journal = await Journal.open(join(directory, "tasks"), silentLogger);
    journal.put(aStored("../escaped"));
    journal.delete("../tasks");
    await journal.flush();
    expect(readdirSync(directory)).toEqual(["tasks"]);
  });

  test("reports a failed disk write, and continues", async () => {
    const errors: string[] = [];
    const journal = await Journal.open(join(directory, "tasks"), errorsOf(errors));
    rmSync(join(directory, "tasks"), { recursive: true });
    journal.put(aStored("a"));
    await journal.flush();
    expect(errors).toHaveLength(1);
  });
});

describe("a record that cannot be used", () => {
  test("is set aside when it is corrupt, and the others are loaded", async () => {
    const record = encodeJournalRecord(aStored("a"));
    for (let offset = 0; offset < record.length; offset += 1) {
      // Byte 6 and 7 are reserved, but a change there is damage all the same.
      const damaged = Uint8Array.from(record);
      damaged[offset] = (damaged[offset] ?? 0) ^ 0x10;
      await expectSetAside(damaged);
    }
    for (const length of [0, 1, 11, 12, record.length - 1]) {
      await expectSetAside(record.subarray(0, length));
    }
  });

  test("is set aside when it is intact but not a task", async () => {
    const record = Buffer.from(encodeJournalRecord(aStored("a")));
    // A length of 127 bytes, of which not one follows.
    const content = Buffer.concat([record.subarray(0, 12), Buffer.from([0x0a, 0x7f])]);
    content.writeUInt32LE(crc32(content.subarray(12), crc32(content.subarray(4, 8))), 8);
    await expectSetAside(content);
  });

  test("is kept when it is unreadable, and the others are loaded", async () => {
    mkdirSync(join(directory, "a.pb"));
    writeFileSync(join(directory, "b.pb"), encodeJournalRecord(aStored("b")));
    // Where the last one of the kind was put aside, so that this one has to stay.
    writeFileSync(join(directory, "a.pb.corrupt"), "");
    const errors: string[] = [];
    const journal = await Journal.open(directory, errorsOf(errors));
    expect(await journal.load()).toEqual([aStored("b")]);
    expect(errors).toHaveLength(1);
    expect(errors[0]).toContain(join(directory, "a.pb"));
  });

  async function expectSetAside(content: Uint8Array): Promise<void> {
    writeFileSync(join(directory, "a.pb"), content);
    writeFileSync(join(directory, "b.pb"), encodeJournalRecord(aStored("b")));
    const errors: string[] = [];
    const journal = await Journal.open(directory, errorsOf(errors));
    expect(await journal.load()).toEqual([aStored("b")]);
    expect(errors).toHaveLength(1);
    expect(errors[0]).toContain(join(directory, "a.pb"));
    expect(readFileSync(join(directory, "a.pb.corrupt"))).toEqual(Buffer.from(content));
  }
});
