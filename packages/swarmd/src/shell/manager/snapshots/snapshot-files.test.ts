import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { SnapshotChunk } from "@swarmkit/proto/types";
import { beforeEach, expect, test } from "vitest";
import { pruneSnapshots, type SnapshotPlace, saveSnapshot } from "./snapshot-files.ts";

let place: SnapshotPlace;

beforeEach(() => {
  place = { directory: mkdtempSync(join(tmpdir(), "backups-")), clusterId: "c1" };
  return () => rmSync(place.directory, { recursive: true });
});

async function* chunks(failure?: Error): AsyncGenerator<SnapshotChunk> {
  yield { data: Buffer.from("state") };
  if (failure) throw failure;
}

const saveOn = (day: number) => saveSnapshot(place, chunks(), Date.UTC(2026, 0, day));
const list = () => readdirSync(place.directory).sort();

test("a backup is readable only by its owner", async () => {
  const path = await saveOn(2);
  expect(basename(path)).toBe("swarm-c1-20260102T000000Z.backup");
  expect([readFileSync(path, "utf8"), statSync(path).mode & 0o777]).toEqual(["state", 0o600]);
});

test("a backup that fails leaves no file", async () => {
  await expect(saveSnapshot(place, chunks(new Error("no leader")), 0)).rejects.toThrow("no leader");
  expect(list()).toEqual([]);
});

test("retention removes only this swarm's old and partial backups", async () => {
  const others = ["notes.txt", "swarm-c2-20200101T000000Z.backup"];
  for (const name of [...others, "swarm-c1-20260109T000000Z.backup.partial"]) {
    writeFileSync(join(place.directory, name), "");
  }
  const paths = [await saveOn(1), await saveOn(2), await saveOn(3)];
  await pruneSnapshots(place, 2, paths[2] ?? "");
  expect(list()).toEqual([...others, ...paths.slice(1).map((path) => basename(path))].sort());
});

test("the latest backup is kept after the clock was set back", async () => {
  await saveOn(20);
  const latest = await saveOn(1);
  await pruneSnapshots(place, 1, latest);
  expect(list()).toEqual([basename(latest)]);
});
