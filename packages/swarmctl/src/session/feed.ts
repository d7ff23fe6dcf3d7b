import { listRecords } from "@swarmkit/proto/records";
import { autoscaleRecords } from "@swarmkit/spec/autoscale";
import { RpcError } from "../client/rpc-error.ts";
import { describeTrouble, isPassing } from "../client/trouble.ts";
import type { CommandContext } from "../framework/context.ts";
import { watchActions } from "../operations/watch-swarm.ts";
import type { ListedSwarm, ViewStore } from "../view/store.ts";
import { withCancel } from "./scope.ts";

const retryDelayMs = 1000;
const managersDelayMs = 1000;

/** Resolves after the first load, or rejects if that fails. The feed continues until the context's signal is aborted. */
export async function startFeed(context: CommandContext, store: ViewStore): Promise<void> {
  const loaded = Promise.withResolvers<void>();
  const first = follow(context, store, loaded.resolve);
  await Promise.race([loaded.promise, first.then((error) => Promise.reject(error))]);
  void first.then((error) => reconnect(context, store, error));
}

async function reconnect(
  context: CommandContext,
  store: ViewStore,
  firstError: unknown,
): Promise<void> {
  const { pause, signal } = context;
  for (let error = firstError; !signal.aborted; error = await follow(context, store)) {
    const isTransient =
      isPassing(error) || (error instanceof RpcError && error.status === "DEADLINE_EXCEEDED");
    store.setConnection({
      state: isTransient ? "reconnecting" : "failed",
      message: describeTrouble(error),
    });
    if (!isTransient) return;
    await pause(retryDelayMs, signal);
    if (signal.aborted) return;
  }
}

/** Follows one watch stream, and returns the error that stopped it. */
async function follow(
  parent: CommandContext,
  store: ViewStore,
  onLoad?: () => void,
): Promise<unknown> {
  const over = new AbortController();
  const context = withCancel(parent, over.signal);
  const stopped = Promise.withResolvers<unknown>();
  const entries = ["node", "service", "task", autoscaleRecords.kind].map((kind) => ({
    kind,
    action: watchActions.all,
  }));
  const watch = async (): Promise<never> => {
    let isLoaded = false;
    for await (const message of context.client.watch({ entries })) {
      if (context.signal.aborted) break;
      // The first message confirms that the watch is established, so no change after the list is missed.
      if (!isLoaded) {
        store.reset(await listSwarm(context));
        isLoaded = true;
        onLoad?.();
        pollManagers(context, store).catch(stopped.resolve);
      }
      store.apply(message);
    }
    throw new RpcError("UNAVAILABLE", "the watch stream closed");
  };
  watch().catch(stopped.resolve);
  return await stopped.promise.finally(() => over.abort());
}

async function listSwarm({ client }: CommandContext): Promise<ListedSwarm> {
  const [{ nodes }, { services }, { tasks }, records] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListServices", {}),
    client.call("ListTasks", {}),
    listRecords(client, autoscaleRecords),
  ]);
  return { nodes, services, tasks, resources: records.map(({ resource }) => resource) };
}

/** Neither a manager's reachability nor the loss of the quorum produces an event. */
async function pollManagers(
  { client, pause, signal }: CommandContext,
  store: ViewStore,
): Promise<void> {
  for (;;) {
    await pause(managersDelayMs, signal);
    if (signal.aborted) return;
    const { nodes } = await client.call("ListNodes", { filters: { roles: ["MANAGER"] } });
    if (signal.aborted) return;
    store.setManagers(nodes);
  }
}
