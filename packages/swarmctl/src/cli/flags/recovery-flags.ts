import { accept } from "@swarmkit/spec/parse";
import { parseSince, type Since, toTimestamp } from "../../base/parse/since.ts";
import { toMs } from "../../format/time.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";

export interface RecoveryFlags {
  /** A string is the ID of a backup. */
  readonly at: Since | string;
  readonly drill: boolean;
  readonly keepData: boolean;
}

export const recoveryFlags: FlagRecords<RecoveryFlags> = {
  at: {
    kind: "value",
    placeholder: "time",
    summary:
      "recover to a time (2026-01-02T15:04Z), a duration ago (8h), or the ID of a backup of the swarm",
    parse: (text) => (/^[a-z\d]{12}$/.test(text) ? accept(text) : parseSince(text)),
  },
  drill: {
    kind: "switch",
    summary:
      "rehearse the recovery: save no backups, start no cron jobs, and send no notifications",
  },
  keepData: {
    kind: "switch",
    summary: "keep the volumes and directories that still have files, and restore only the others",
  },
};

/** Returns a value that means the same on every host, or an empty one for the latest backup. */
export function toRecoveryPoint({ at = "" }: FlagValues<RecoveryFlags>, nowMs: number): string {
  return typeof at === "string" ? at : new Date(toMs(toTimestamp(at, nowMs))).toISOString();
}
