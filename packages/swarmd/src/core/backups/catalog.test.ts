import type { BackupEntry } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { createPrng } from "../lib/prng.ts";
import {
  listSnapshotIds,
  type ResticSnapshot,
  readCatalog,
  toTags,
  toTreeTags,
} from "./catalog.ts";

const pieces = [..."ab0=,% \t\n./@é🙂", "x\u00a0x", "%2C", "%25", "%C2", "slot=9"];

/** restic splits its argument at commas, and trims Go's white space. */
function throughRestic(tags: readonly string[]): readonly string[] {
  const trim = (tag: string): string => tag.replace(/^\p{White_Space}+|\p{White_Space}+$/gu, "");
  return tags.join().split(",").map(trim);
}

test("a backup is read back with any names, and is complete only if it has all of its files", () => {
  const prng = createPrng(1);
  const below = (count: number): number => Math.floor(prng() * count);
  const text = (): string =>
    Array.from({ length: below(5) }, () => pieces[below(pieces.length)]).join("");
  for (let round = 0; round < 200; round += 1) {
    const [complete, incomplete]: [BackupEntry[], BackupEntry[]] = [[], []];
    const snapshots: ResticSnapshot[] = [
      { id: "untagged", timeMs: 0, tags: null },
      { id: "foreign", timeMs: 0, tags: ["backup=nightly"] },
    ];
    for (let timeMs = 4000; timeMs > 0; timeMs -= 1000) {
      const head = {
        id: `b${timeMs}`,
        service: text(),
        method: "live",
        timeMs,
        epoch: below(2),
        lineage: text(),
        generation: below(3),
        rule: text(),
        stack: text(),
        isUnscheduled: prng() < 0.5,
        bytes: 0,
        isForeign: false,
        isLost: false,
        isPinned: false,
        otherSwarmId: "",
      };
      const all = Array.from({ length: 1 + below(3) }, (_, slot) => ({
        snapshotId: `${timeMs}-${slot}`,
        path: `/${slot}${text()}`,
        target: text(),
        slot,
        source: text(),
        hostname: text(),
        idShift: text(),
      }));
      const files = all.filter(() => prng() < 0.8);
      for (const file of files) {
        const tags = throughRestic(toTags(head, file, all.length));
        snapshots.push({ id: file.snapshotId, timeMs, tags });
      }
      if (files.length === all.length) complete.unshift({ ...head, files });
      else if (files.length > 0) incomplete.push({ ...head, files });
    }
    expect(readCatalog(snapshots)).toEqual({ complete, incomplete });
  }
});

test("a tree counts only with its receipt, and every snapshot belongs to one entry", () => {
  const head = { id: "b", service: "db", method: "live" };
  const states = ["", "tree", "receipt", "archive", "tree receipt", "tree archive"];
  for (const pair of states.flatMap((one) => states.map((other) => [one, other]))) {
    const snapshots = pair.flatMap((state, slot) => {
      const file = { path: `/${slot}`, slot };
      const tags = {
        tree: toTreeTags(head, file),
        receipt: toTags(head, { ...file, tree: { bytes: 5 } }, 2),
        archive: toTags(head, file, 2),
      };
      // Earlier releases would count the tree as a file.
      expect(tags.tree.join()).not.toContain("files=");
      return (state.match(/\w+/g) ?? []).map((it) => ({ id: it + slot, tags: tags[it] }));
    });
    const { complete, incomplete } = readCatalog(snapshots);
    const entries = [...complete, ...incomplete];
    const isWhole = pair.every((it) => /archive|tree receipt/.test(it));
    expect(complete.map(({ files }) => files.map(({ tree }) => tree?.snapshotId))).toEqual(
      isWhole ? [pair.map((it, slot) => (it === "tree receipt" ? `tree${slot}` : undefined))] : [],
    );
    expect(entries.flatMap(listSnapshotIds).sort()).toEqual(snapshots.map(({ id }) => id).sort());
    expect(new Set(entries.map(({ id }) => id)).size).toBe(entries.length);
  }
});
