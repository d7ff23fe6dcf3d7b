import { findRecord } from "@swarmkit/proto/records";
import {
  type CheckRecord,
  checkRecords,
  currentKey,
  newCheck,
  repositoryRecords,
} from "@swarmkit/spec/backups";
import { CliError } from "../../base/errors.ts";
import { checkActivities } from "../../format/backup-tables.ts";
import type { CommandContext } from "../command/context.ts";
import { poll } from "../poll.ts";

/** Returns undefined if backups are disabled, or the leader does not check them. */
export async function readCheck({
  client,
}: Pick<CommandContext, "client">): Promise<CheckRecord | undefined> {
  const repository = await findRecord(client, repositoryRecords, currentKey);
  return repository && (await findRecord(client, checkRecords, repository.record.id))?.record;
}

export function awaitCheck(context: CommandContext, operation: string): Promise<CheckRecord> {
  return poll(context, { operation, isQuiet: false, statusCommand: "backup status" }, async () => {
    const check = (await readCheck(context)) ?? { ...newCheck, error: "backups were disabled" };
    return check.phase === "idle"
      ? { result: check }
      : { lines: [{ text: checkActivities[check.phase] }] };
  });
}

export function failIfDamaged({ damage }: CheckRecord = newCheck): void {
  if (damage === "") return;
  const what = "the repository is damaged, so even new backups may be unreadable";
  throw new CliError("failed", { what, why: damage, remedy: "run 'swarmctl backup repair'" });
}
