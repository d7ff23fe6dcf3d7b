import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

export const backupPin: AnyCommand = definePinning("Keep backups until they are unpinned", false);
export const backupUnpin: AnyCommand = definePinning("Let pinned backups expire again", true);

function definePinning(summary: string, unpin: boolean): AnyCommand {
  return defineCommand<object>({
    summary,
    argument: { name: "id", isVariadic: true },
    flags: {},
    async run({ client, write }, { names }) {
      for (const backupId of names) {
        await client.call("PinBackup", { backupId, unpin });
        write(`${backupId}\n`);
      }
    },
  });
}
