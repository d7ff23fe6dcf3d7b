// What the manual promises about the life of a backup. The oracle sees what users do and what restic is told, and shares no
// code with swarmd. Of the tags, it reads only a backup's ID and service.
import type { MemoryRestic, ResticObserver, Snapshot } from "./memory-restic.ts";

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;
/** How long a mistake may go unnoticed. */
export const noticeMs = 2 * dayMs;

interface Schedule {
  readonly cron: string;
  readonly periodMs: number;
  readonly offsetMs: number;
}

export const schedules: Readonly<Record<string, Schedule>> = {
  hourly: { cron: "@hourly", periodMs: hourMs, offsetMs: 0 },
  often: { cron: "0 */6 * * *", periodMs: 6 * hourMs, offsetMs: 0 },
  nightly: { cron: "30 2 * * *", periodMs: dayMs, offsetMs: 2.5 * hourMs },
};

const monday = Date.UTC(2024, 0, 1);
const bucketMs: Readonly<Record<string, number>> = {
  last: 1,
  hourly: hourMs,
  daily: dayMs,
  weekly: 7 * dayMs,
};

/** The labels of a service. */
export interface Policy {
  readonly cron: string;
  readonly keep: string;
}

export interface Backup {
  readonly id: string;
  readonly snapshotId: string;
  readonly service: string;
  /** The site that has saved it. */
  readonly site: string;
  readonly timeMs: number;
  readonly data: string;
  /** Until when its own schedule and rule keep it. Zero unless it is certain that the schedule has started it. */
  readonly keptUntil: number;
  isPinned?: boolean;
  /** An admin has asked for its removal, or it was unreadable when it was removed. */
  isExcused?: boolean;
}

export interface Violation {
  readonly rule: string;
  readonly message: string;
}

export interface Witness {
  readonly name: string;
  readonly nowMs: number;
  /** Undefined while a command runs, which may have started the backup. */
  findPolicy(service: string): Policy | undefined;
}

export class BackupOracle {
  readonly violations: Violation[] = [];
  /** All that were ever saved, oldest first. */
  readonly backups: Backup[] = [];
  readonly drills = new Set<string>();
  /** By `SITE/SERVICE`. */
  readonly #lastVerified = new Map<string, Backup>();
  /** The site that was last recovered, or has last taken the repository over. */
  writer = "";
  readonly #restic: MemoryRestic;
  readonly #inherited = new Map<string, readonly Backup[]>();

  constructor(restic: MemoryRestic) {
    this.#restic = restic;
  }

  check(isKept: boolean, rule: string, message: string): void {
    if (!isKept) this.violations.push({ rule, message });
  }

  /** A recovery continues the history of the swarm that has the repository. */
  fork(site: string, untilMs: number): void {
    const history = this.listHistory(this.writer).filter(({ timeMs }) => timeMs <= untilMs);
    this.#inherited.set(site, history);
  }

  listHistory(site: string, service?: string): readonly Backup[] {
    const own = this.backups.filter((it) => it.site === site);
    const all = [...(this.#inherited.get(site) ?? []), ...own];
    return all.filter((it) => service === undefined || it.service === service);
  }

  listRemaining(site: string, service?: string): readonly Backup[] {
    return this.listHistory(site, service).filter((it) => this.#restic.has(it.snapshotId));
  }

  verified(site: string, backupId: string): void {
    const backup = this.backups.find(({ id }) => id === backupId);
    if (backup === undefined) throw new TypeError(`backup ${backupId} was never saved`);
    this.check(this.#restic.isReadable(backup.data), "proof", `${describe(backup)} is damaged`);
    this.#lastVerified.set(`${site}/${backup.service}`, backup);
  }

  observe(witness: Witness): ResticObserver {
    const { name } = witness;
    return {
      wrote: (command) => {
        const rule = this.drills.has(name) ? "drill" : "superseded";
        // New credentials are tested with these, and a take-over may need them.
        if (rule === "superseded" && (command === "init" || command === "cat")) return;
        this.check(name === this.writer, rule, `${name} has run 'restic ${command}'`);
      },
      saved: (snapshot, data) => this.#saved(witness, snapshot, data),
      forgot: (id) => {
        const backup = this.backups.find(({ snapshotId }) => snapshotId === id);
        if (backup === undefined) return;
        backup.isExcused ||= !this.#restic.isReadable(backup.data);
        if (!backup.isExcused) this.#forgot(witness, backup);
      },
    };
  }

  #saved({ findPolicy, name: site }: Witness, snapshot: Snapshot, data: string): void {
    const { backup: id, service } = Object.fromEntries(snapshot.tags.map((it) => it.split("=")));
    if (id === undefined) return;
    const timeMs = Date.parse(snapshot.time);
    const previous = this.backups.findLast((it) => it.site === site && it.service === service);
    const policy = findPolicy(service);
    const isScheduled = previous && policy && findNextRun(policy, previous.timeMs) <= timeMs;
    const keptUntil = isScheduled ? findExpiry(policy, timeMs) : 0;
    this.backups.push({ id, snapshotId: snapshot.id, service, site, timeMs, data, keptUntil });
  }

  #forgot({ name, nowMs }: Witness, backup: Backup): void {
    const { isPinned, keptUntil, service, site, timeMs } = backup;
    const what = `${name} has removed ${describe(backup)} at ${formatTime(nowMs)}`;
    this.check(site === name, "foreign removal", what);
    this.check(!isPinned, "pinned", what);
    this.check(this.#lastVerified.get(`${name}/${service}`) !== backup, "verified", what);
    this.check(nowMs >= keptUntil, "shortened", `${what}, before ${formatTime(keptUntil)}`);
    // Nobody knows yet whether a mistake was made just before the next backup.
    const next = this.listHistory(site, service).find((it) => it.timeMs > timeMs);
    this.check(next !== undefined && nowMs >= next.timeMs + noticeMs, "two days", what);
  }
}

function findNextRun({ cron }: Policy, afterMs: number): number {
  const schedule = Object.values(schedules).find((it) => it.cron === cron);
  if (schedule === undefined) return Infinity;
  return afterMs - ((afterMs - schedule.offsetMs) % schedule.periodMs) + schedule.periodMs;
}

/** Returns when `restic forget` would remove the backup if the policy stayed, and every later backup succeeded. */
function findExpiry(policy: Policy, timeMs: number): number {
  const ends = policy.keep.split(",").map((rule) => {
    const [count, period = "last"] = rule.split("=").reverse();
    const bucketOf = (atMs: number): number =>
      Math.floor((atMs - monday) / (bucketMs[period] ?? Number.NaN));
    const later = new Set<number>();
    for (let atMs = findNextRun(policy, timeMs); ; atMs = findNextRun(policy, atMs)) {
      later.add(bucketOf(atMs));
      if (later.has(bucketOf(timeMs)) || later.size === Number(count)) return atMs;
    }
  });
  return Math.max(...ends);
}

export function describe({ id, service, site, timeMs }: Backup): string {
  return `backup ${id} of ${service} (${site}, ${formatTime(timeMs)})`;
}

export function formatTime(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19)}Z`;
}
