import { expect, test } from "vitest";
import { createPrng } from "../lib/prng.ts";
import {
  CollectionBackOff,
  chooseCandidates,
  type ImageEntry,
  noteImageUse,
  unusedMsMin,
} from "./pulled-images.ts";

test("the candidates are the idle images that only swarmd has touched, least recently used first", () => {
  let candidateCount = 0;
  for (let seed = 0; seed < 100; seed++) {
    const prng = createPrng(seed);
    const below = (count: number): number => Math.floor(prng() * count);
    const images = new Map<string, readonly string[]>();
    const ofUser = new Set<string>();
    const usedAt = new Map<string, number>();
    let entries: readonly ImageEntry[] = [];
    for (let now = 0; now < 20 * unusedMsMin; now += unusedMsMin / 3) {
      const id = `id${below(12)}`;
      const reference = `repository${below(3)}@${id}`;
      const before = new Map(images);
      const isNew = !images.get(id)?.includes(reference);
      const names = [...new Set(images.get(id)).add(reference)];
      images.set(id, names);
      if (prng() < 0.8) {
        const isPulled = isNew || prng() < 0.3;
        entries = noteImageUse(
          entries,
          { id, names, reference, before: isPulled ? before : undefined },
          now,
        );
        usedAt.delete(id);
        usedAt.set(id, now);
      } else if (isNew) ofUser.add(id);
      const heldIds = new Set([`id${below(12)}`]);
      const expected = [...usedAt].filter(
        ([it, at]) => !ofUser.has(it) && !heldIds.has(it) && now - at >= unusedMsMin,
      );
      const chosen = chooseCandidates(entries, { images, heldIds }, now);
      expect(
        chosen.map((it) => [it.id, it.usedAt]),
        `seed ${seed}`,
      ).toEqual(expected);
      candidateCount += chosen.length;
    }
  }
  expect(candidateCount).toBeGreaterThan(1000);
});

test("requests that free nothing become rare, unless the disk keeps filling", () => {
  const backOff = new CollectionBackOff();
  const minutes: number[] = [];
  for (let minute = 0; minute <= 40; minute += 0.5) {
    const share = minute < 30 ? 0.86 : 0.88;
    if (minute === 38) backOff.reset();
    if (!backOff.isDue(share, minute * 60_000)) continue;
    backOff.asked(share, minute * 60_000);
    minutes.push(minute);
  }
  expect(minutes).toEqual([0, 1, 3, 7, 15, 25, 30, 38, 39]);
});
