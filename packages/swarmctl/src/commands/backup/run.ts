import { findRecord } from "@swarmkit/proto/records";
import { statusRecords, swarmKey } from "@swarmkit/spec/backups";
import { slotOfService } from "@swarmkit/spec/local-data";
import { serviceName } from "../../format/names.ts";
import { awaitBackup, failIfDamaged, readCheck } from "../../operations/backups/await-jobs.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { tellScratchPaths } from "../../operations/local-data/scratch-paths.ts";

interface Flags {
  readonly force: boolean;
  readonly cancel: boolean;
  readonly detach: boolean;
}

export const backupRun: AnyCommand = defineCommand<Flags>({
  summary: "Back up a service now, and then the swarm's state and images",
  moreArguments: [{ name: "service", completes: "service" }],
  flags: {
    force: {
      kind: "switch",
      short: "f",
      summary: "save the data even if most of it has disappeared since the last backup",
    },
    cancel: {
      kind: "switch",
      summary: "stop the running backup, so that other backups can start",
    },
    detach: { kind: "switch", short: "d", summary: "exit without waiting for the result" },
  },
  async run(context, { more: [wanted], flags }) {
    const { client } = context;
    const isSwarm = wanted === undefined || wanted === swarmKey;
    const service = isSwarm ? undefined : await findService(context, wanted);
    const { cancel = false, force = false } = flags;
    const request = { serviceId: service?.id ?? "", force, cancel };
    const { ticket } = await client.call("RunBackup", request);
    if (cancel)
      return context.report({
        kind: "info",
        text: "Stopping the backup; a backup command may keep running in its task",
      });
    if (service) await tellScratchPaths(context, [slotOfService(service, 1)]);
    if (flags.detach === true) return;
    const key = service === undefined ? swarmKey : serviceName(service);
    context.report([], { write: `${(await awaitBackup(context, key, ticket)).backupId}\n` });
    const swarm = service && (await findRecord(client, statusRecords, swarmKey));
    // A deployer cannot see the swarm's backups.
    if (swarm !== undefined) await awaitBackup(context, swarmKey, swarm.record.requested);
    failIfDamaged(await readCheck(context));
  },
});
