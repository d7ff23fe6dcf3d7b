import { findRecord } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { statusRecords, swarmKey } from "@swarmkit/spec/backups";
import { slotOfService } from "@swarmkit/spec/local-data";
import { usageError } from "../../base/errors.ts";
import { serviceName } from "../../format/names.ts";
import { awaitBackup, failIfDamaged, readCheck } from "../../operations/backups/await-jobs.ts";
import { awaitVerification } from "../../operations/backups/await-verification.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { tellScratchPaths } from "../../operations/local-data/scratch-paths.ts";

interface Flags {
  readonly verify: boolean;
  readonly force: boolean;
  readonly cancel: boolean;
  readonly detach: boolean;
}

/** A service, or undefined for the swarm's state and images. */
type Target = Service | undefined;

export const backupRun: AnyCommand = defineCommand<Flags>({
  summary: "Back up services now, and then the swarm's state and images",
  moreArguments: [{ name: "service", completes: "service", isVariadic: true }],
  examples: [
    ["Back up two services, and test their restores", "swarmctl backup run --verify web db"],
  ],
  flags: {
    verify: {
      kind: "switch",
      summary: "then restore each backup as a test, as 'backup verify' does",
    },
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
  async run(context, { more, flags }) {
    const { client } = context;
    const { cancel = false, detach = false, force = false, verify = false } = flags;
    if (verify && (cancel || detach)) {
      const why = `--verify and --${cancel ? "cancel" : "detach"} exclude each other`;
      throw usageError("cannot back up", why, "use one of them");
    }
    const targets = await findTargets(context, more);
    // All are requested first, so that a failed backup does not keep the others from running.
    const requests = [];
    for (const [key, service] of targets) {
      const serviceId = service?.id ?? "";
      const { ticket } = await client.call("RunBackup", { serviceId, force, cancel });
      if (service && !cancel) await tellScratchPaths(context, [slotOfService(service, 1)]);
      requests.push({ key, serviceId, ticket });
    }
    if (cancel)
      return context.report({
        kind: "info",
        text: "Stopping the backup; a backup command may keep running in its task",
      });
    if (detach) return;
    const saved = [];
    for (const { key, serviceId, ticket } of requests) {
      const { backupId } = await awaitBackup(context, key, ticket);
      context.report([], { write: `${backupId}\n` });
      saved.push({ key, serviceId, backupId });
    }
    const hasService = requests.some(({ key }) => key !== swarmKey);
    const swarm = hasService ? await findRecord(client, statusRecords, swarmKey) : undefined;
    // A deployer cannot see the swarm's backups.
    if (swarm !== undefined) await awaitBackup(context, swarmKey, swarm.record.requested);
    failIfDamaged(await readCheck(context));
    for (const { key, ...backup } of verify ? saved : []) {
      const { ticket } = await client.call("VerifyBackup", backup);
      await awaitVerification(context, key, ticket);
    }
  },
});

/** Returns the targets by the keys of their records. */
async function findTargets(
  context: CommandContext,
  names: readonly string[],
): Promise<ReadonlyMap<string, Target>> {
  const targets = new Map<string, Target>();
  for (const name of names.length === 0 ? [swarmKey] : names) {
    const service = name === swarmKey ? undefined : await findService(context, name);
    targets.set(service === undefined ? swarmKey : serviceName(service), service);
  }
  return targets;
}
