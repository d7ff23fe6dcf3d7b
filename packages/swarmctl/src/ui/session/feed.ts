import { listResources } from "@swarmkit/proto/records";
import { autoscaleRecords } from "@swarmkit/spec/autoscale";
import { backupRecordKinds } from "@swarmkit/spec/backups";
import { moveRecords } from "@swarmkit/spec/local-data";
import type { CommandContext } from "../../cli/command/context.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { describeTrouble, isTransient } from "../../client/trouble.ts";
import { type NextMessage, watchActions, watchSwarm } from "../../operations/watch-swarm.ts";
import type { ListedSwarm, ViewStore } from "../model/store.ts";
import { withCancel } from "./scope.ts";

const recordKinds = [autoscaleRecords, moveRecords, ...backupRecordKinds];
const kinds = ["node", "service", "task", ...recordKinds.map(({ kind }) => kind)];
const retryDelayMs = 1000;
const managersDelayMs = 1000;
/** The request itself fails much later, especially while the client looks for another manager. */
const responseDelayMsMax = 15_000;

/** Resolves after the first load, or rejects if that fails. The feed continues until the context's signal is aborted. */
export async function startFeed(context: CommandContext, store: ViewStore): Promise<void> {
  const { pause, signal } = context;
  const loaded = Promise.withResolvers<void>();
  let isLoaded = false;
  const succeeded = (): void => {
    isLoaded = true;
    loaded.resolve();
  };
  // Unlike a command, a user interface retries for as long as it is open.
  const backOff = async (error: unknown): Promise<void> => {
    if (!isLoaded || signal.aborted) throw error;
    const mayRetry = isTransient(error) || hasStatus(error, "DEADLINE_EXCEEDED");
    const message = describeTrouble(error);
    store.setConnection({ state: mayRetry ? "reconnecting" : "failed", message });
    if (mayRetry) await pause(retryDelayMs, signal);
    if (!mayRetry || signal.aborted) throw error;
  };
  watchSwarm(context, {
    entries: kinds.map((kind) => ({ kind, action: watchActions.all })),
    retries: { succeeded, backOff },
    list: async () => store.reset(await listSwarm(context)),
    async follow(next) {
      const over = new AbortController();
      const managers = pollManagers(withCancel(context, over.signal), store);
      await Promise.race([applyEvents(next, store), managers]).finally(() => over.abort());
    },
  }).catch(loaded.reject);
  await loaded.promise;
}

async function applyEvents(next: NextMessage, store: ViewStore): Promise<void> {
  for (let message = await next(); message; message = await next()) store.apply(message);
}

async function listSwarm({ client }: CommandContext): Promise<ListedSwarm> {
  const [{ nodes }, { services }, { tasks }, resources] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListServices", {}),
    client.call("ListTasks", {}),
    listResources(client, recordKinds),
  ]);
  return {
    nodes,
    services,
    tasks,
    resources,
  };
}

/** Neither a manager's reachability nor the loss of the quorum produces an event. */
async function pollManagers(
  { client, pause, signal }: CommandContext,
  store: ViewStore,
): Promise<void> {
  for (;;) {
    await pause(managersDelayMs, signal);
    if (signal.aborted) return;
    const answered = new AbortController();
    const response = client.call("ListNodes", { filters: { roles: ["MANAGER"] } });
    response.finally(() => answered.abort()).catch(() => undefined);
    await pause(responseDelayMsMax, answered.signal);
    const isLate = !answered.signal.aborted && !signal.aborted;
    if (isLate)
      store.setConnection({ state: "reconnecting", message: "the manager is not responding" });
    const { nodes } = await response;
    if (signal.aborted) return;
    if (isLate) store.setConnection({ state: "live", message: "" });
    store.setManagers(nodes);
  }
}
