// Takes away what belongs to a stack.
import { RpcError } from "../client/rpc-error.ts";
import type { CommandContext } from "../context.ts";
import { CliError } from "../errors.ts";
import { awaitGone } from "./await-gone.ts";
import type { Removal, RemovedKind } from "./find-removals.ts";

const words: Readonly<Record<RemovedKind, string>> = {
  service: "Removing service",
  secret: "Removing secret",
  config: "Removing config",
  network: "Removing network",
};

export interface RemovalOptions {
  readonly isQuiet: boolean;
  /** Whether to stay until the tasks have stopped. Networks can go only then. */
  readonly waits: boolean;
  /** Throws to stop the removal. */
  readonly beforeEach?: () => Promise<void>;
}

/** Services first, then what they used. Goes on where something cannot be removed, and throws CliError in the end. */
export async function removeParts(
  context: CommandContext,
  removals: readonly Removal[],
  { isQuiet, waits, beforeEach }: RemovalOptions,
): Promise<void> {
  const failures: string[] = [];
  const remove = async (removal: Removal): Promise<void> => {
    const { kind, name } = removal;
    await beforeEach?.();
    if (!isQuiet) context.write(`${words[kind]} ${name}\n`);
    try {
      await removeOne(context, removal);
    } catch (error) {
      // Somebody else was quicker.
      if (error instanceof RpcError && error.status === "NOT_FOUND") return;
      if (!(error instanceof RpcError)) throw error;
      // Somebody has begun to use it, which does not affect this stack.
      if (removal.isOldVersion === true && error.status === "INVALID_ARGUMENT") return;
      failures.push(`${kind} ${name} (${error.message})`);
    }
  };
  const services = removals.filter(({ kind }) => kind === "service");
  for (const service of services) await remove(service);
  if (waits)
    await awaitGone(
      context,
      services.map(({ id }) => id),
    );
  for (const other of removals.filter(({ kind }) => kind !== "service")) await remove(other);
  if (failures.length === 0) return;
  throw new CliError("failed", {
    what: "some things are still there",
    why: failures.join("; "),
    remedy: "try again when nothing uses them",
  });
}

async function removeOne({ client }: CommandContext, { kind, id }: Removal): Promise<void> {
  switch (kind) {
    case "service":
      return void (await client.call("RemoveService", { serviceId: id }));
    case "secret":
      return void (await client.call("RemoveSecret", { secretId: id }));
    case "config":
      return void (await client.call("RemoveConfig", { configId: id }));
    case "network":
      return void (await client.call("RemoveNetwork", { networkId: id }));
  }
}
