// Removes the objects of a stack.

import { withIntent } from "@swarmkit/spec/admission";
import { CliError } from "../../base/errors.ts";
import { hasStatus, ignoring, RpcError } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { reportActivity } from "../../operations/progress-output.ts";
import type { Removal, RemovedKind } from "../plan/find-removals.ts";
import { awaitGone, withRuns } from "./await-gone.ts";
import type { DeploymentLease } from "./deployment-lease.ts";

const words: Readonly<Record<RemovedKind, string>> = {
  service: "Removing service",
  secret: "Removing secret",
  config: "Removing config",
  network: "Removing network",
};

export interface RemovalOptions {
  readonly isQuiet: boolean;
  /** Whether to wait for tasks to stop. Networks can be removed only after that. */
  readonly waits: boolean;
  /** The removal stops when a later deployment supersedes one of them. */
  readonly leases?: readonly DeploymentLease[];
  /** Called once every service has been removed. */
  readonly afterServices?: () => Promise<void>;
}

/**
 * Removes services first, then the objects that they used. Continues after a failure, and throws CliError at the end.
 */
export async function removeParts(
  context: CommandContext,
  removals: readonly Removal[],
  { isQuiet, waits, leases = [], afterServices }: RemovalOptions,
): Promise<void> {
  const failures: string[] = [];
  const remove = async (removal: Removal): Promise<void> => {
    const { kind, name } = removal;
    for (const lease of leases) await lease.check();
    if (!isQuiet) reportActivity(context, `${words[kind]} ${name}`);
    try {
      await removeOne(context, removal);
    } catch (error) {
      // Another client already removed it.
      if (hasStatus(error, "NOT_FOUND")) return;
      if (!(error instanceof RpcError)) throw error;
      // Another service has started to use the old version, or it is lent, which does not affect this stack.
      if (removal.isOldVersion && hasStatus(error, "INVALID_ARGUMENT", "PERMISSION_DENIED")) return;
      failures.push(`${kind} ${name} (${error.message})`);
    }
  };
  const services = removals.filter(({ kind }) => kind === "service");
  const awaitedIds = waits
    ? await withRuns(
        context.client,
        services.map(({ id }) => id),
      )
    : [];
  const steps = services.map(({ id: serviceId, name }) => ({
    name,
    request: { removeService: { serviceId } },
    isFinal: true,
    onApplied: () => reportActivity(context, isQuiet ? "" : `${words.service} ${name}`),
  }));
  for (const other of leases.slice(1)) await other.check();
  const isDone =
    steps.length === 0 ||
    (await leases[0]?.tryApply(steps).catch(ignoring("NOT_FOUND", "ABORTED")));
  for (const service of isDone ? [] : services) await remove(service);
  if (failures.length === 0) await afterServices?.();
  // The tasks of a service that could not be removed would never stop.
  if (waits && failures.length === 0) await awaitGone(context, awaitedIds);
  for (const other of removals.filter(({ kind }) => kind !== "service")) await remove(other);
  if (failures.length === 0) return;
  throw new CliError("failed", {
    what: "some objects could not be removed",
    why: failures.join("; "),
    remedy: "try again when they are no longer in use",
  });
}

/** The intent says that this client respects loans, so that it may remove the old versions of a lent series. */
async function removeOne({ client }: CommandContext, { kind, id }: Removal): Promise<void> {
  switch (kind) {
    case "service":
      return void (await client.call("RemoveService", { serviceId: id }));
    case "secret":
      return void (await client.call(
        "RemoveSecret",
        withIntent({ secretId: id }, { isReviewed: true }),
      ));
    case "config":
      return void (await client.call(
        "RemoveConfig",
        withIntent({ configId: id }, { isReviewed: true }),
      ));
    case "network":
      return void (await client.call("RemoveNetwork", { networkId: id }));
  }
}
