// A live session with a mirror, for tests that wait for what a user interface would show.

import { setTimeout } from "node:timers/promises";
import type { ControlClient } from "../client/control-client.ts";
import { createGrpcClient } from "../client/grpc-client.ts";
import { withCommands } from "../commands/with-session.ts";
import type { CommandContext } from "../operations/command/context.ts";
import { type LiveSession, openSession } from "../ui/session/live-session.ts";
import { ViewMirror } from "../view-model/mirror.ts";
import type { Outcome } from "../view-model/session.ts";
import { describeChange, type Step, stepsOf, toSentence } from "../view-model/steps.ts";

export interface ObservedSession extends LiveSession {
  readonly mirror: ViewMirror;
  /** Resolves with the first truthy value that `read` returns after an update. */
  until<Value>(read: (mirror: ViewMirror) => Value): Promise<NonNullable<Value>>;
}

/** `manager` is a client, or the path of a control socket. */
export async function observeSession(
  manager: ControlClient | string,
  more: Partial<CommandContext> = {},
): Promise<ObservedSession> {
  const { signal } = new AbortController();
  const client =
    typeof manager === "string"
      ? createGrpcClient({ socketPath: manager, timeoutMs: 60_000, signal })
      : manager;
  const context: Partial<CommandContext> = {
    client,
    signal,
    now: Date.now,
    environment: {},
    findPlace: () => ({ socketPath: "" }),
    resolvesNames: true,
    pause: (delayMs, over) =>
      setTimeout(delayMs, undefined, { signal: over }).catch(() => undefined),
    ...more,
  };
  const session = await openSession(withCommands(context as CommandContext));
  const mirror = new ViewMirror();
  let updated = Promise.withResolvers<void>();
  session.subscribe((update) => {
    mirror.apply(update);
    updated.resolve();
    updated = Promise.withResolvers();
  });
  return {
    ...session,
    mirror,
    async until(read) {
      for (;;) {
        const value = read(mirror);
        if (value) return value;
        await updated.promise;
      }
    },
    async close() {
      await session.close();
      client.close();
    },
  };
}

export async function mustSucceed<Value>(pending: Promise<Outcome<Value>>): Promise<Value> {
  const outcome = await pending;
  if (!outcome.ok) throw new Error(JSON.stringify(outcome.failure));
  return outcome.value;
}

export function listWarnings(steps: readonly Step[]): readonly string[] {
  return stepsOf(steps, "note", "warning", "risk").map(toSentence);
}

export function describeSteps(steps: readonly Step[]): string {
  const summaries = stepsOf(steps, "summary").map(({ text }) => text);
  const changes = stepsOf(steps, "change").map(describeChange);
  return [...changes, ...summaries, ...listWarnings(steps)].join("\n");
}
