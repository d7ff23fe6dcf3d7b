// The page's actions on a service's data.

import { swarmKey } from "@swarmkit/spec/backups";
import { describeBackupTime } from "@swarmkit/spec/problems";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { DataAction } from "../../view-model/areas/inventory.ts";
import { backupRestore, reviewRestore } from "../backup/restore.ts";
import { backupRun } from "../backup/run.ts";
import { backupVerify } from "../backup/verify.ts";
import { toSteps } from "./run-command.ts";

export async function prepareDataAction(
  context: CommandContext,
  action: DataAction,
): Promise<Change> {
  switch (action.kind) {
    case "back-up":
      return {
        title: `Back up ${describeSource(action.name)}`,
        message: `Backed up ${describeSource(action.name)}`,
        ...toSteps(
          context,
          { command: backupRun, name: "backup run", subject: action.name },
          "Saves a backup now, with the same method as a scheduled one",
        ),
      };
    case "verify": {
      const { backupId: id, name: subject } = action;
      return {
        title: `Verify the backup of ${describeSource(subject)}`,
        message: `Verified the backup of ${describeSource(subject)}`,
        ...toSteps(
          context,
          { command: backupVerify, name: "backup verify", subject, flags: { id } },
          "Restores the backup as a test, and discards the result. The live data is unchanged",
        ),
      };
    }
    case "restore":
      return await restore(context, action);
  }
}

async function restore(
  context: CommandContext,
  { backupId: id, name: subject }: DataAction & { readonly kind: "restore" },
): Promise<Change> {
  const backup = await reviewRestore(context, subject, id);
  const time = describeBackupTime(backup.timeMs, context.nowMs);
  return {
    title: `Restore ${subject}`,
    message: `Restored ${subject}`,
    isDestructive: true,
    ...toSteps(
      context,
      { command: backupRestore, name: "backup restore", subject, flags: { id } },
      `Stops ${subject}, or recreates it if it was removed, and replaces its data with the backup ${time}. The present data stays as an old copy`,
    ),
  };
}

function describeSource(name: string): string {
  return name === swarmKey ? "the swarm's state" : name;
}
