import { findRecord } from "@swarmkit/proto/records";
import type { BackupEntry } from "@swarmkit/proto/types";
import { restoreRecords } from "@swarmkit/spec/backups";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../command/context.ts";

/**
 * Throws CliError if another swarm's backups of a service end before this swarm's begin. This swarm may then be its
 * replacement, whose own backups are of empty data, so the service's first restore must name its backup.
 */
export async function checkPredecessor(
  { client, nowMs }: CommandContext,
  service: string,
  all: readonly BackupEntry[],
): Promise<void> {
  const own = all.filter(({ isForeign }) => !isForeign);
  const lasts = new Map(all.filter((it) => it.otherSwarmId).map((it) => [it.otherSwarmId, it]));
  const earlier = all.findLast(
    (it) => lasts.get(it.otherSwarmId) === it && it.timeMs <= (own[0]?.timeMs ?? Infinity),
  );
  if (earlier === undefined) return;
  const restore = own.length > 0 ? await findRecord(client, restoreRecords, service) : undefined;
  if (restore?.record.phase === "done") return;
  const choices = [[earlier, "that swarm's"] as const, [own.at(-1), "this swarm's"] as const];
  const remedy = choices.flatMap(([backup, whose]) =>
    backup
      ? `add --id ${backup.id} for ${whose} backup ${describeBackupTime(backup.timeMs, nowMs)}`
      : [],
  );
  throw new CliError("failed", {
    what: `cannot choose a backup of ${service}`,
    why: `the repository has earlier ones from swarm ${earlier.otherSwarmId}, whose data this swarm may never have had`,
    remedy: remedy.join(", or "),
  });
}

/** Checks the service of this name, or each service of the stack. */
export async function checkPredecessors(context: CommandContext, name: string): Promise<void> {
  const { backups } = await context.client.call("ListBackups", { all: true });
  const related = backups.filter(({ service, stack }) => service === name || stack === name);
  for (const [service, all] of Map.groupBy(related, (it) => it.service))
    await checkPredecessor(context, service, all);
}
