// Words for the states of backups, and the choice of the restore points that are shown first.
import type {
  BackupStatusSummary,
  OldCopiesSummary,
} from "../../../../view-model/areas/inventory.ts";

const latestMax = 2;
const pointsMax = 5;
const dayMs = 86_400_000;

interface Judgment {
  readonly tone: (typeof worstFirst)[number];
  readonly label: string;
}

export const worstFirst = ["error", "warning", "busy", "ok"] as const;

export function judgeBackup({
  isPartial,
  savedAt,
  state,
}: Pick<BackupStatusSummary, "isPartial" | "savedAt" | "state">): Judgment {
  if (/failed|damaged/.test(state))
    return { tone: "error", label: state === "failed" ? "backup failed" : state };
  if (state.endsWith("ing"))
    return { tone: "busy", label: state.startsWith("restor") ? state : `backup ${state}` };
  if (savedAt === 0) return { tone: "warning", label: "no backup" };
  if (state !== "ok") return { tone: "warning", label: state };
  return isPartial
    ? { tone: "warning", label: "partly backed up" }
    : { tone: "ok", label: "backed up" };
}

/** Returns the latest backups and then each day's last, so that an hourly schedule does not hide yesterday. */
export function choosePoints<Point extends { readonly createdAt: number }>(
  newestFirst: readonly Point[],
): readonly Point[] {
  if (newestFirst.length <= pointsMax) return newestFirst;
  const dayOf = (index: number): number => toMidnight(newestFirst[index]?.createdAt ?? 0);
  return newestFirst
    .filter((_, index) => index < latestMax || dayOf(index) !== dayOf(index - 1))
    .slice(0, pointsMax);
}

/** The backup that follows a restore has a recent time, but older data. Returns an empty string for any other. */
export function describeOrigin(
  at: number,
  points: readonly { readonly createdAt: number }[],
  oldCopies: readonly Pick<OldCopiesSummary, "createdAt" | "reason">[],
): string {
  // A backup's time is rounded down to whole seconds.
  const follows = (time: number, since: number): boolean => time + 1000 > since;
  const { reason } =
    oldCopies.find(
      ({ createdAt: since, reason }) =>
        ["restore", "revert"].includes(reason) &&
        follows(at, since) &&
        !points.some(({ createdAt }) => createdAt < at && follows(createdAt, since)),
    ) ?? {};
  if (reason === undefined) return "";
  return reason === "restore" ? "first after a restore" : "first after data was put back";
}

/** Such as "Yesterday, 03:00", in the browser's time zone. */
export function formatMoment(at: number, nowMs: number): string {
  const date = new Date(at);
  const day =
    ["Today", "Yesterday"][Math.round((toMidnight(nowMs) - toMidnight(at)) / dayMs)] ??
    date.toLocaleDateString(undefined, { dateStyle: "medium" });
  return `${day}, ${date.toLocaleTimeString(undefined, { timeStyle: "short" })}`;
}

function toMidnight(at: number): number {
  return new Date(at).setHours(0, 0, 0, 0);
}
