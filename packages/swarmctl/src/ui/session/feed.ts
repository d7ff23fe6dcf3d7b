import { listResources } from "@swarmkit/proto/records";
import { moveRecords } from "@swarmkit/spec/local-data";
import type { Problem } from "@swarmkit/spec/problems";
import { toProblem, warning } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { toCliError } from "../../client/report-error.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { describeTrouble, isTransient } from "../../client/trouble.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { listProblems } from "../../operations/list-problems.ts";
import { type NextMessage, watchActions, watchSwarm } from "../../operations/watch-swarm.ts";
import { withWayBack } from "../../view-model/advice/way-back.ts";
import type { ListedSwarm, ViewStore } from "../../view-model/store.ts";
import { adviseOnHooks } from "./hook-advice.ts";
import { withCancel } from "./scope.ts";

const recordKinds = [moveRecords];
const kinds = ["node", "service", "task", ...recordKinds.map(({ kind }) => kind)];
const retryDelayMs = 1000;
const managersDelayMs = 1000;
const problemsDelayMsMin = 1000;
const problemsDelayMsMax = 30_000;
/** The request itself fails much later, especially while the client looks for another manager. */
const responseDelayMsMax = 15_000;

/** Resolves after the first load, or rejects if that fails. The feed continues until the context's signal is aborted. */
export async function startFeed(context: CommandContext, store: ViewStore): Promise<void> {
  const { pause, signal } = context;
  const loaded = Promise.withResolvers<void>();
  let isLoaded = false;
  let wasRefused = false;
  const succeeded = (): void => {
    isLoaded = true;
    wasRefused = false;
    loaded.resolve();
  };
  // Unlike a command, a user interface retries for as long as it is open.
  const backOff = async (error: unknown): Promise<void> => {
    if (!isLoaded || signal.aborted) throw error;
    // Over SSH, a socket that has returned since the connection failed looks as if sshd had refused it.
    const isDoubtful =
      !wasRefused &&
      error instanceof CliError &&
      error.kind === "auth" &&
      !!context.findPlace().ssh;
    wasRefused ||= isDoubtful;
    const mayRetry = isDoubtful || isTransient(error) || hasStatus(error, "DEADLINE_EXCEEDED");
    const message = describeTrouble(error);
    store.setConnection({ state: mayRetry ? "reconnecting" : "failed", message });
    if (mayRetry) await pause(retryDelayMs, signal);
    if (!mayRetry || signal.aborted) throw error;
  };
  watchSwarm(context, {
    entries: kinds.map((kind) => ({ kind, action: watchActions.all })),
    retries: { succeeded, backOff },
    async list() {
      const [swarm, problems] = await Promise.all([listSwarm(context), tryProblems(context)]);
      store.reset(swarm);
      store.setProblems(problems);
    },
    async follow(next) {
      const over = new AbortController();
      const scoped = withCancel(context, over.signal);
      const polls = [pollManagers(scoped, store), pollProblems(scoped, store)];
      await Promise.race([applyEvents(next, store), ...polls]).finally(() => over.abort());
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
  return { nodes, services, tasks, resources };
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

/** Waits ten times as long as the last request took, because under an older leader it lists all tasks. */
async function pollProblems(context: CommandContext, store: ViewStore): Promise<void> {
  const { now, pause, signal } = context;
  await pause(problemsDelayMsMin, signal);
  while (!signal.aborted) {
    const startedMs = now();
    const problems = await tryProblems(context);
    if (signal.aborted) return;
    store.setProblems(problems);
    const delayMs = Math.max(problemsDelayMsMin, 10 * (now() - startedMs));
    await pause(Math.min(delayMs, problemsDelayMsMax), signal);
  }
}

/** The rest of the view works without the list, but an empty one would say that all is well. */
async function tryProblems(context: CommandContext): Promise<readonly Problem[]> {
  const listed = await listProblems(context).catch((error: unknown) => {
    const { kind, parts } = toCliError(error, "status");
    if (kind !== "failed" && kind !== "timeout") throw error;
    const title = "The problems cannot be listed";
    return [toProblem(warning("list-failed", "swarm", "swarm", title, parts))];
  });
  return (await adviseOnHooks(context, listed)).map(withWayBack);
}
