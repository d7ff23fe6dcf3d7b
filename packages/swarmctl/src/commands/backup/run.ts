import { findRecord } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { statusRecords, swarmKey } from "@swarmkit/spec/backups";
import { slotOfService } from "@swarmkit/spec/local-data";
import { usageError } from "../../base/errors.ts";
import { describeRpcError, RpcError } from "../../client/rpc-error.ts";
import { serviceName } from "../../format/names.ts";
import { awaitBackup, failIfDamaged, readCheck } from "../../operations/backups/await-jobs.ts";
import { awaitVerification } from "../../operations/backups/await-verification.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { tellScratchPaths } from "../../operations/local-data/scratch-paths.ts";
import { type Attempt, tryEach } from "../../operations/try-each.ts";

interface Flags {
  readonly verify: boolean;
  readonly force: boolean;
  readonly cancel: boolean;
  readonly detach: boolean;
}

interface Request {
  /** The key of the status record. */
  readonly key: string;
  /** Empty for the swarm's state and images. */
  readonly serviceId: string;
  readonly ticket: number;
}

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
    const { cancel = false, detach = false, force = false, verify = false } = flags;
    if (verify && (cancel || detach)) {
      const why = `--verify and --${cancel ? "cancel" : "detach"} exclude each other`;
      throw usageError("cannot back up", why, "use one of them");
    }
    const names = more.length === 0 ? [swarmKey] : more;
    const backUp = async (attempt: Attempt): Promise<void> => {
      const requests = await requestAll(context, names, { force, cancel }, attempt);
      if (cancel && requests.length > 0)
        context.report({
          kind: "info",
          text: "Stopping the backup; a backup command may keep running in its task",
        });
      if (!cancel && !detach) await awaitAll(context, requests, verify, attempt);
    };
    await (names.length > 1 ? tryEach(backUp) : backUp((step) => step()));
  },
});

/** The leader queues all backups before the command waits for the first. */
async function requestAll(
  context: CommandContext,
  names: readonly string[],
  { cancel, force }: Pick<Flags, "cancel" | "force">,
  attempt: Attempt,
): Promise<readonly Request[]> {
  const targets = new Map<string, Service | undefined>();
  for (const name of names)
    await attempt(async () => {
      const service = name === swarmKey ? undefined : await findService(context, name);
      targets.set(service === undefined ? swarmKey : serviceName(service), service);
    });
  const requests: Request[] = [];
  for (const [key, service] of targets)
    await attempt(async () => {
      const serviceId = service?.id ?? "";
      const { ticket } = await context.client
        .call("RunBackup", { serviceId, force, cancel })
        .catch((error: unknown) => {
          // A refusal does not name its service.
          const isAmbiguous = names.length > 1 && error instanceof RpcError;
          throw isAmbiguous ? describeRpcError(error, `backup run ${key}`) : error;
        });
      requests.push({ key, serviceId, ticket });
      if (service && !cancel) await tellScratchPaths(context, [slotOfService(service, 1)]);
    });
  return requests;
}

async function awaitAll(
  context: CommandContext,
  requests: readonly Request[],
  verifies: boolean,
  attempt: Attempt,
): Promise<void> {
  const { client } = context;
  const saved: (Request & { readonly backupId: string })[] = [];
  for (const request of requests)
    await attempt(async () => {
      const { backupId } = await awaitBackup(context, request.key, request.ticket);
      context.report([], { write: `${backupId}\n` });
      saved.push({ ...request, backupId });
    });
  const hasService = saved.some(({ key }) => key !== swarmKey);
  const swarm = hasService ? await findRecord(client, statusRecords, swarmKey) : undefined;
  // A deployer cannot see the swarm's backups.
  if (swarm) await attempt(() => awaitBackup(context, swarmKey, swarm.record.requested));
  await attempt(async () => failIfDamaged(await readCheck(context)));
  for (const { backupId, key, serviceId } of verifies ? saved : [])
    await attempt(async () => {
      const { ticket } = await client.call("VerifyBackup", { serviceId, backupId });
      await awaitVerification(context, key, ticket);
    });
}
