import { swarmKey } from "@swarmkit/spec/backups";
import { textFlag } from "../../cli/flags/flag-records.ts";
import { serviceName } from "../../format/names.ts";
import { awaitVerification } from "../../operations/backups/await-verification.ts";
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
    report([], { write: `${await awaitVerification(context, key, ticket)}\n` });
  },
});
