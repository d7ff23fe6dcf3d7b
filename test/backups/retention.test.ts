// Compares the periods of retention with those of the real `restic forget`.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { BackupEntry } from "../../packages/proto/gen/types.ts";
import type { Retention } from "../../packages/spec/src/backups/index.ts";
import { selectNewest } from "../../packages/swarmd/src/core/backups/retention.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";

interface Group {
  readonly reasons: readonly {
    readonly snapshot: { readonly time: string };
    readonly matches: readonly string[];
  }[];
}

/** Each period has a boundary among them. The ISO week from 2026-12-28 to 2027-01-03 spans two years. */
const times = [
  "2026-11-30T23:59:59Z",
  "2026-12-27T23:59:59Z",
  "2026-12-28T00:00:00Z",
  "2026-12-31T23:59:59Z",
  "2027-01-03T22:59:59Z",
  "2027-01-03T23:00:00Z",
  "2027-01-03T23:59:59Z",
];
/** restic names the periods for which it keeps each snapshot, so one run checks all six. */
const policies: readonly Required<Retention>[] = [
  { last: 2, hourly: 2, daily: 3, weekly: 2, monthly: 2, yearly: 1 },
  { last: 7, hourly: 6, daily: 5, weekly: 3, monthly: 3, yearly: 2 },
];

function listKept(retention: Retention): readonly string[] {
  const backups = times.map((time) => ({ id: time, timeMs: Date.parse(time) }) as BackupEntry);
  const kept = Object.entries(retention).flatMap(([period, count]) =>
    selectNewest(backups, period).slice(0, count),
  );
  return times.filter((time) => kept.some(({ id }) => id === time)).toReversed();
}

test.runIf(hasProgramsFor("the comparison with restic forget", ["restic"]))(
  "keeps the backups that restic keeps",
  () => {
    const directory = mkdtempSync(join(tmpdir(), "retention-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const { PATH } = process.env;
    const env = { PATH, TZ: "UTC", RESTIC_REPOSITORY: directory, RESTIC_PASSWORD: "test" };
    const restic = (...words: readonly string[]): string =>
      execFileSync("restic", ["--no-cache", ...words], { env, input: "x", encoding: "utf8" });
    restic("init");
    for (const time of times)
      restic("backup", "--stdin", "--time", time.slice(0, -1).replace("T", " "));
    for (const policy of policies) {
      const flags = Object.entries(policy).map(([period, count]) => `--keep-${period}=${count}`);
      const [group]: readonly Group[] = JSON.parse(restic("forget", "-n", "--json", ...flags));
      // Since 0.17, restic also keeps the "oldest daily snapshot" and so on, which these rules do not.
      const keptFor = (period = "\\w+"): readonly string[] | undefined =>
        group?.reasons
          .filter(({ matches }) => matches.some((it) => RegExp(`^${period} snapshot`).test(it)))
          .map(({ snapshot }) => snapshot.time);
      for (const [period, count] of Object.entries(policy))
        expect(listKept({ [period]: count }), period).toEqual(keptFor(period));
      expect(listKept(policy)).toEqual(keptFor());
    }
  },
);
