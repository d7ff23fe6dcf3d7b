// The policies that say when and how a service's data is backed up, and how it is loaded again.

import { accept, refuse } from "../parse/parsed.ts";
import { expressionType, noSchedule } from "./cron-policies.ts";
import { parseTarget } from "./data-policies.ts";
import {
  definePolicy,
  isPolicySet,
  type Labeled,
  type Policy,
  type PolicyType,
  readPolicy,
} from "./policy.ts";
import { commandType } from "./release-policies.ts";
import { booleanType, choiceType, durationOrNever, listType, parseCount } from "./types.ts";

const periods = ["last", "hourly", "daily", "weekly", "monthly", "yearly"] as const;
const keptMax = 10_000;

export type RetentionPeriod = (typeof periods)[number];

/** How many backups to keep for each period, as in the `--keep-*` flags of `restic forget`. */
export type Retention = Readonly<Partial<Record<RetentionPeriod, number>>>;

const retentionType: PolicyType<Retention> = {
  placeholder: "count|period=count,...",
  parse: (text) => {
    const counts: Partial<Record<RetentionPeriod, number>> = {};
    for (const item of text.toLowerCase().split(",")) {
      const [, name = "last", number = ""] = /^\s*(?:(\w+)\s*=)?\s*(\S*)\s*$/.exec(item) ?? [];
      const period = periods.find((known) => known === name);
      if (period === undefined || period in counts)
        return refuse(`${name} is unknown or repeated`, `use each of ${periods.join(", ")} once`);
      const count = parseCount(number, keptMax);
      if (!count.ok) return count;
      counts[period] = count.value;
    }
    return accept(counts);
  },
  format: (counts) =>
    periods.flatMap((period) => (period in counts ? `${period}=${counts[period]}` : [])).join(),
};

export const backupPolicy: Policy<string> = definePolicy({
  name: "backup",
  title: "Backup",
  summary: "back up the service on a schedule in UTC, such as '30 2 * * *' or @hourly",
  type: expressionType,
  default: noSchedule,
  // An explicit `none` tells a decision from a schedule that a deployment or a rollback has dropped.
  overridesSwarm: true,
  modes: ["replicated"],
  leaderFeature: "backups",
});

export const backupCommandPolicy: Policy<string> = definePolicy({
  name: "backup-command",
  title: "Backup Command",
  summary: "back up the output of this command, which runs in each task",
  type: commandType,
  default: "",
  modes: ["replicated"],
});

export const backupPresets = ["postgres", "mariadb", "mysql"] as const;

export type BackupPreset = (typeof backupPresets)[number];

export const backupMethodPolicy: Policy<BackupPreset | "live" | "pause" | "none"> = definePolicy({
  name: "backup-method",
  title: "Backup Method",
  summary:
    "postgres, mariadb or mysql to dump the whole server; live or pause to save the volumes; or none",
  type: {
    ...choiceType([...backupPresets, "live", "pause", "none"] as const),
    placeholder: "method",
  },
  default: "none",
  modes: ["replicated"],
});

/** A backup command takes precedence. Only a leader that does not know the preset accepts both. */
export function findPreset(spec: Labeled): BackupPreset | undefined {
  if (isPolicySet(backupCommandPolicy, spec)) return undefined;
  return backupPresets.find((preset) => preset === readPolicy(backupMethodPolicy, spec));
}

export const backupExcludePolicy: Policy<readonly string[]> = definePolicy<readonly string[]>({
  name: "backup-exclude",
  title: "Backup Exclusions",
  summary: "leave the mount at this container path out of backups",
  type: listType("path", parseTarget, (path) => path),
  default: [],
  modes: ["replicated"],
});

export const backupRetentionPolicy: Policy<Retention> = definePolicy<Retention>({
  name: "backup-keep",
  title: "Backup Retention",
  summary: "backups to keep (default last=3, hourly=24, daily=7, weekly=4, monthly=6)",
  type: retentionType,
  default: { last: 3, hourly: 24, daily: 7, weekly: 4, monthly: 6 },
  modes: ["replicated"],
});

export const backupMayShrinkPolicy: Policy<boolean> = definePolicy({
  name: "backup-may-shrink",
  title: "Backup May Shrink",
  summary: "back up data even if it has shrunk or become empty, as a queue does",
  type: booleanType,
  default: false,
  modes: ["replicated"],
});

export const backupMayLagPolicy: Policy<boolean> = definePolicy({
  name: "backup-may-lag",
  title: "Backup May Lag",
  summary: "back up Redis's last snapshot if it cannot be made to write a new one",
  type: booleanType,
  default: false,
  modes: ["replicated"],
});

export const restoreCommandPolicy: Policy<string> = definePolicy({
  name: "restore-command",
  title: "Restore Command",
  summary: "command that loads the output of --backup-command from standard input",
  type: commandType,
  default: "",
  modes: ["replicated"],
});

const limitType = durationOrNever(1000);

/** 0 stands for `auto`. */
export const backupTimeoutPolicy: Policy<number> = definePolicy({
  name: "backup-timeout",
  title: "Backup Timeout",
  summary: "fail a backup after this long (default auto: 6h, plus 1h per GiB of the last one)",
  type: {
    placeholder: "duration|auto|never",
    choices: ["auto", "never"],
    parse: (text) => (text.toLowerCase() === "auto" ? accept(0) : limitType.parse(text)),
    format: (spanMs) => (spanMs === 0 ? "auto" : limitType.format(spanMs)),
  },
  default: 0,
  modes: ["replicated"],
});

export const backupVerifyPolicy: Policy<number> = definePolicy({
  name: "backup-verify",
  title: "Backup Verification",
  summary: "how often to restore the latest backup into scratch volumes as a test (default 168h)",
  type: durationOrNever(60_000),
  default: 7 * 24 * 3_600_000,
  modes: ["replicated"],
});

export const verifyCommandPolicy: Policy<string> = definePolicy({
  name: "verify-command",
  title: "Verify Command",
  summary: "command that must succeed on the restored data for a backup to count as verified",
  type: commandType,
  default: "",
  modes: ["replicated"],
});

export const backupPolicies: readonly Policy[] = [
  backupPolicy,
  backupCommandPolicy,
  backupMethodPolicy,
  backupExcludePolicy,
  backupRetentionPolicy,
  backupMayShrinkPolicy,
  backupMayLagPolicy,
  restoreCommandPolicy,
  backupTimeoutPolicy,
  backupVerifyPolicy,
  verifyCommandPolicy,
];
