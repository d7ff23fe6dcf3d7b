// Checks the backups to a repository.
import type { Service } from "@swarmkit/proto/types";
import {
  type BackupRecords,
  findBackupProblems,
  lacksRestoreCommand,
} from "@swarmkit/spec/backups";
import { serviceName } from "../format/names.ts";
import type { HostFacts } from "../hosts/facts/host-facts.ts";
import type { Finding } from "./finding.ts";
import { installPackages } from "./host-commands.ts";

export interface BackupFacts {
  readonly services: readonly Service[];
  readonly backups?: BackupRecords;
  /** On this manager. */
  readonly hasRestic?: boolean;
}

const limits = { subject: "backups", weight: "limits" } as const;

export function checkRepository(
  { backups, services }: BackupFacts,
  nowMs: number,
): readonly Finding[] {
  const problems = backups === undefined ? [] : findBackupProblems(backups, nowMs);
  const unloadable = services.filter(({ spec }) => lacksRestoreCommand(spec)).map(serviceName);
  return [
    ...problems.map(({ what, why, remedy }) => ({ ...limits, what, why, remedy })),
    ...unloadable.map((name) => ({
      ...limits,
      what: `${name} cannot be restored automatically`,
      why: "no command loads the output of its --backup-command",
      remedy: `swarmctl service update ${name} --restore-command COMMAND`,
    })),
  ];
}

export function checkRestic(
  host: HostFacts,
  { backups, hasRestic }: BackupFacts,
): readonly Finding[] {
  if (backups?.isEnabled !== true || hasRestic !== false) return [];
  return [
    {
      subject: "backups",
      weight: "blocks",
      what: "restic is not installed",
      why: "every backup and restore fails while this manager is the leader",
      remedy: installPackages(host, ["restic"]),
    },
  ];
}
