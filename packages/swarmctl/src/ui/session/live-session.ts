// The view session of a real swarm. All subscribers share one watch and one store.
import { CliError } from "../../base/errors.ts";
import type { UserSummary } from "../../view-model/rights.ts";
import type { Outcome, ViewSession } from "../../view-model/session.ts";
import type { Verdict } from "../../view-model/steps.ts";
import { ViewStore } from "../../view-model/store.ts";
import type { ViewUpdate } from "../../view-model/summaries.ts";
import { type Applied, applyAction, planAction } from "./actions.ts";
import type { SessionContext } from "./changes.ts";
import { hangUpTimeoutMs, type OpenConsole, openConsole } from "./console.ts";
import { startFeed } from "./feed.ts";
import { toUnfinished } from "./follow.ts";
import { streamLogs, streamSearch } from "./logs.ts";
import type { Workspace } from "./project-queries.ts";
import { createQueries } from "./queries.ts";
import { attempt, withCancel } from "./scope.ts";

const flushIntervalMs = 100;
/** Changes outlive their tab, so the limit of a socket does not bound them. */
const actionsMax = 8;
/** Counted apart from the actions, so that rollouts which hang never keep anyone from a rollback. */
const followedMax = 16;

export interface LiveSession extends ViewSession {
  /** Resolves when the plans and changes that are running now have ended. */
  settle(): Promise<void>;
  /** Stops the watch and all streams, and waits briefly for the consoles to hang up. */
  close(): Promise<void>;
}

/** Throws like a command if the swarm cannot be loaded. Later failures appear in the connection state. */
export async function openSession(
  command: SessionContext,
  user?: UserSummary,
  workspace: Workspace = { isReadOnly: false, drafts: new Map() },
): Promise<LiveSession> {
  const over = new AbortController();
  const context = withCancel(command, over.signal);
  const { now, pause, signal } = context;
  const current = (): SessionContext => ({ ...context, nowMs: now() });
  const queries = createQueries(workspace);
  const store = new ViewStore();
  const listeners = new Set<(update: ViewUpdate) => void>();
  const consoles = new Set<OpenConsole>();
  const actions = new Set<Promise<unknown>>();
  const act = <Value>(what: string, work: () => Promise<Value>): Promise<Outcome<Value>> =>
    attempt(what, async () => {
      if (actions.size >= actionsMax)
        throw new CliError("failed", {
          what: `${what} cannot start`,
          why: `${actionsMax} actions are already running`,
          remedy: "try again when one has finished",
        });
      const running = work();
      actions.add(running);
      return await running.finally(() => actions.delete(running));
    });
  const follow = limitFollowing();
  const publish = async (): Promise<void> => {
    while (!signal.aborted) {
      const update = store.flush(now());
      if (update !== undefined) for (const listener of listeners) listener(update);
      await pause(flushIntervalMs, signal);
    }
  };
  await startFeed(context, store);
  void publish();
  return {
    subscribe(listener) {
      listener(store.snapshot());
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    query: (name, request) =>
      attempt(`the ${name} request`, () => queries[name](current(), request, user)),
    plan: (action) => act("the plan", () => planAction(current(), action)),
    async apply(action, basis, onStep) {
      const applied = await act("the change", () => applyAction(current(), action, basis, onStep));
      return applied.ok ? await follow(applied.value) : applied;
    },
    followLogs: (request, listener) => streamLogs(context, store, request, listener),
    searchLogs: (request, listener) => streamSearch(context, store, request, listener),
    openConsole(request, listener) {
      const opened = openConsole(command, request, listener);
      consoles.add(opened);
      void opened.done.then(() => consoles.delete(opened));
      return opened;
    },
    settle: async () => void (await Promise.allSettled(actions)),
    async close() {
      over.abort();
      for (const opened of consoles) opened.close();
      const closed = new AbortController();
      void Promise.all([...consoles].map(({ done }) => done)).then(() => closed.abort());
      await pause(hangUpTimeoutMs, closed.signal);
    },
  };
}

function limitFollowing(): (applied: Applied) => Promise<Outcome<Verdict>> {
  let count = 0;
  return async ({ follow, verdict }) => {
    if (follow === undefined) return { ok: true, value: verdict };
    if (count >= followedMax) return { ok: true, value: toUnfinished(verdict) };
    count += 1;
    const outcome = await attempt("the wait for the change", follow);
    count -= 1;
    return outcome;
  };
}
