import { dataPartCount } from "@swarmkit/spec/backups";
import { awaitCheck, failIfDamaged } from "../../operations/backups/await-jobs.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

interface Flags {
  readonly "read-data": boolean;
  readonly cancel: boolean;
  readonly detach: boolean;
}

export const backupCheck: AnyCommand = defineCommand<Flags>({
  summary: "Check the backup repository for damage",
  flags: {
    "read-data": { kind: "switch", summary: "read all data, instead of the next part of it" },
    cancel: { kind: "switch", summary: "stop the running check or repair" },
    detach: { kind: "switch", short: "d", summary: "exit without waiting for the result" },
  },
  async run(context, { flags }) {
    const { cancel = false, "read-data": readData = false } = flags;
    await context.client.call("CheckBackups", { cancel, readData });
    if (cancel || flags.detach === true) return;
    failIfDamaged(await awaitCheck(context, "the check", "cannot check the repository"));
    const data = readData ? "the data" : `1/${dataPartCount} of the data`;
    const text = `No damage found in the structure or in ${data}`;
    const hint = readData ? "" : "; --read-data reads all of it";
    context.report({ kind: "verdict", tone: "ok", text }, { tell: `${text}${hint}\n` });
  },
});
