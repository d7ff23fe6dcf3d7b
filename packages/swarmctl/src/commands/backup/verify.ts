import { findRecord } from "@swarmkit/proto/records";
import { newVerification, swarmKey, verificationRecords } from "@swarmkit/spec/backups";
import { adviseRetry } from "@swarmkit/spec/text";
import { CliError } from "../../base/errors.ts";
import { textFlag } from "../../cli/flags/flag-records.ts";
import { serviceName } from "../../format/names.ts";
import { awaitJob } from "../../operations/backups/await-jobs.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";

interface Flags {
  readonly id: string;
  readonly cancel: boolean;
  readonly detach: boolean;
}

export const backupVerify: AnyCommand = defineCommand<Flags>({
  summary: "Restore a backup into scratch volumes as a test, and discard the result",
  argument: { name: "service", completes: "service" },
  flags: {
    id: textFlag("backup", "use this backup from 'backup ls' (default: the latest)"),
    cancel: { kind: "switch", summary: "stop the service's verification" },
    detach: { kind: "switch", short: "d", summary: "exit without waiting for the result" },
  },
  async run(context, { names: [wanted], flags }) {
    const { client, report } = context;
    const service = wanted === swarmKey ? undefined : await findService(context, wanted);
    const key = service === undefined ? swarmKey : serviceName(service);
    const { cancel = false, id: backupId = "" } = flags;
    const request = { serviceId: service?.id ?? "", backupId, cancel };
    const { ticket } = await client.call("VerifyBackup", request);
    if (cancel) return report({ kind: "info", text: "Stopping the verification" });
    if (flags.detach === true) return;
    const result = await awaitJob(context, "the verification", async () => {
      const { record = newVerification } =
        (await findRecord(client, verificationRecords, key)) ?? {};
      if (record.ticket !== ticket || !record.isRequested) return { result: record };
      const activity = record.isRunning ? "verifying the backup" : "waiting for its turn";
      return { lines: [{ text: `${key}: ${activity}` }] };
    });
    const why = result.ticket === ticket ? result.requestError : "another verification has begun";
    const remedy = `the live data is unchanged; ${adviseRetry(why, "run the command again")}`;
    if (why !== "")
      throw new CliError("failed", { what: `cannot verify the backup of ${key}`, why, remedy });
    report({ kind: "info", text: `Verified backup ${result.requestedId} of ${key}` });
    if (result.requestWarning !== "") report({ kind: "warning", text: result.requestWarning });
    report([], { write: `${result.requestedId}\n` });
  },
});
