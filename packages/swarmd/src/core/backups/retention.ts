// Selects the backups to forget. The periods are those of `restic forget`, but the newest backup is not assumed to be the
// best: most restores follow a mistake, and whoever made it can also start backups and change the rule.
import type { BackupEntry, ServiceSpec } from "@swarmkit/proto/types";
import { backupRetentionPolicy, type RetentionPeriod, swarmKey } from "@swarmkit/spec/backups";
import { readPolicy } from "@swarmkit/spec/policies";
import { estimateGapHours, findNextTime, formatRunTime } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import type { BackupHead, Catalog } from "./catalog.ts";

const hourMs: Millis = 3_600_000;
const dayMs: Millis = 24 * hourMs;
/** A backup displaces others only at this age: two days to notice a mistake, and time to react. */
const settleMs: Millis = 50 * hourMs;
const unscheduledLifeMs: Millis = 14 * dayMs;
/** Bounds the work. Nothing expires while the backups of a service have more changes of the rule. */
const rulesMax = 32;

const longestMs: Readonly<Record<RetentionPeriod, Millis>> = {
  last: 0,
  hourly: hourMs,
  daily: dayMs,
  weekly: 7 * dayMs,
  monthly: 31 * dayMs,
  yearly: 366 * dayMs,
};

const bucketOf: Readonly<Record<RetentionPeriod, (backup: BackupEntry) => number | string>> = {
  last: ({ id }) => id,
  hourly: ({ timeMs }) => Math.floor(timeMs / hourMs),
  daily: ({ timeMs }) => Math.floor(timeMs / dayMs),
  // Weeks begin on Monday, and the epoch was a Thursday.
  weekly: ({ timeMs }) => Math.floor((timeMs / dayMs + 3) / 7),
  monthly: ({ timeMs }) => formatRunTime(timeMs).slice(0, "YYYYMM".length),
  yearly: ({ timeMs }) => formatRunTime(timeMs).slice(0, "YYYY".length),
};

interface RetentionRequest {
  readonly lineage: string;
  readonly now: Millis;
  readonly protectedIds: readonly string[];
}

/** Ends the rule of a deployer's backup of a service without a schedule. Such backups displace only each other. */
export const deployerMark = "|deployer";

function isApart({ rule }: BackupHead): boolean {
  return rule.endsWith(deployerMark);
}

/** A new leader repeats a backup that its predecessor had saved but not recorded. Only one may count as scheduled. */
export function isRepetition({ complete }: Catalog, head: BackupHead): boolean {
  const [expression] = head.rule.split("|");
  const previous = complete.findLast(
    (it) =>
      it.service === head.service &&
      it.lineage === head.lineage &&
      !it.isUnscheduled &&
      it.timeMs <= head.timeMs,
  );
  if (!expression || previous === undefined) return false;
  return (findNextTime({ expression, zone: "UTC" }, previous.timeMs) ?? 0) > head.timeMs;
}

/** The swarm's own backups have no spec. */
export function ruleOf(schedule: string, spec?: ServiceSpec): string {
  const retention = spec ? readPolicy(backupRetentionPolicy, spec) : backupRetentionPolicy.default;
  return `${schedule}|${backupRetentionPolicy.type.format(retention)}`;
}

/** Backups of other lineages and from the future are kept, and do not count. No backup may be running. */
export function selectExpired(catalog: Catalog, request: RetentionRequest): readonly BackupEntry[] {
  const isOwn = ({ lineage, timeMs }: BackupEntry): boolean =>
    lineage === request.lineage && timeMs <= request.now;
  const own = catalog.complete.filter(isOwn);
  const byService = Map.groupBy(own, ({ service }) => service);
  const kept = new Set([
    ...[...byService.values()].flatMap(selectKept),
    ...own.filter(({ id }) => request.protectedIds.includes(id)),
  ]);
  // Data is of no use without its spec, secrets and images, which may have changed just before or after it was saved.
  const states = byService.get(swarmKey) ?? [];
  for (const { service, timeMs } of kept) {
    if (service === swarmKey) continue;
    const before = states.findLast((it) => it.timeMs <= timeMs);
    const after = states.find((it) => it.timeMs > timeMs);
    for (const state of [before, after]) if (state !== undefined) kept.add(state);
  }
  const abandoned = catalog.incomplete.filter(
    (it) =>
      isOwn(it) && it.timeMs <= request.now - settleMs && !request.protectedIds.includes(it.id),
  );
  return [...own.filter((it) => !kept.has(it)), ...abandoned];
}

/** Returns the newest backup of each period that has one, newest first. */
export function selectNewest(
  backups: readonly BackupEntry[],
  period: RetentionPeriod,
): readonly BackupEntry[] {
  return [...new Map(backups.map((it) => [bucketOf[period](it), it])).values()].reverse();
}

function listLastOfEachRule<T extends BackupHead>(backups: readonly T[]): readonly T[] {
  return [...Map.groupBy(backups, isApart).values()].flatMap((group) =>
    group.filter(({ rule }, index) => rule !== group[index + 1]?.rule),
  );
}

/** Returns a warning for a new backup, or an empty string. */
export function describeRuleLimit({ complete }: Catalog, head: BackupHead): string {
  const own = complete.filter((it) => it.service === head.service && it.lineage === head.lineage);
  if (listLastOfEachRule([...own, head]).length <= rulesMax) return "";
  return `old backups no longer expire, because they span ${rulesMax} or more changes of the schedule or retention; find those that you do not need with 'swarmctl backup ls ${head.service}', and remove them with 'swarmctl backup rm'`;
}

/** Time passes only with the service's backups, so nothing expires while they fail, or after its removal. */
function selectKept(backups: readonly BackupEntry[]): readonly BackupEntry[] {
  const { service, timeMs: now = 0 } = backups.at(-1) ?? {};
  const settledAt = now - settleMs;
  const settled = backups.filter(({ timeMs }) => timeMs <= settledAt);
  const lastOfEachRule = listLastOfEachRule(backups);
  if (lastOfEachRule.length > rulesMax) return backups;
  const kept = [
    ...backups.slice(Math.max(0, settled.length - 1)),
    ...lastOfEachRule.flatMap((last) => applyRule(last, settled, settledAt)),
  ];
  if (service === swarmKey) return kept;
  // A volume or a replica that later backups lack would otherwise lose its last backup.
  const lastOfEachFile = new Map(settled.flatMap((it) => it.files.map(({ path }) => [path, it])));
  const unscheduled = settled.filter(
    (it) => it.isUnscheduled && it.timeMs > now - unscheduledLifeMs,
  );
  return [...kept, ...lastOfEachFile.values(), ...unscheduled];
}

/**
 * Returns at least what the rule of `last` would keep if it had stayed in force. That includes `last` itself while there is any,
 * because nothing else records the rule. An unknown rule keeps everything.
 */
function applyRule(
  last: BackupEntry,
  settled: readonly BackupEntry[],
  settledAt: Millis,
): readonly BackupEntry[] {
  const [schedule, text = ""] = last.rule.split("|");
  const gapMs = estimateGapHours(schedule || "@monthly") * hourMs;
  const retention = backupRetentionPolicy.type.parse(text);
  const earlier = settled.filter(({ timeMs }) => timeMs <= last.timeMs);
  if (!retention.ok) return earlier;
  const counted = earlier.filter((it) =>
    schedule ? !it.isUnscheduled : isApart(it) === isApart(last),
  );
  const counts = Object.entries(retention.value) as readonly [RetentionPeriod, number][];
  const kept = counts.flatMap(([period, count]) => {
    const missed = Math.floor(
      Math.max(0, settledAt - last.timeMs) / Math.max(gapMs, longestMs[period]),
    );
    return missed < count ? selectNewest(counted, period).slice(0, count - missed) : [];
  });
  return kept.length === 0 ? [] : [...kept, last];
}
