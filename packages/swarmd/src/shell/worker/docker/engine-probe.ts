// Tests whether dockerd and containerd respond. Each probe reconnects, because an engine that is shutting down
// refuses new connections but still serves open ones.
import { get } from "node:http";
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../core/lib/time.ts";

const greetingMsMax: Millis = 500;
const backlogRetryMs: Millis = 500;
const ownShortages: ReadonlySet<unknown> = new Set(["EMFILE", "ENFILE", "ENOMEM", "ENOBUFS"]);

/**
 * Returns false if the engine is stopped, and stays pending while it hangs. Any status counts as a response.
 * Throws if swarmd lacks the resources to ask.
 */
export async function probeEngine(
  socketPath: string,
  containerdSocket: string | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  // `/version` calls containerd, but also runs two programs, so it is avoided where possible.
  const path = containerdSocket && (await greets(containerdSocket)) ? "/_ping" : "/version";
  for (;;) {
    const error = await new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
      get({ socketPath, path, signal, agent: false }, (response) => {
        response.resume();
        resolve(undefined);
      }).on("error", resolve);
    });
    if (ownShortages.has(error?.code)) throw error;
    if (error?.code !== "EAGAIN") return error === undefined;
    // The engine is listening, but its backlog is full.
    await delay(backlogRetryMs, undefined, { signal });
  }
}

/** A gRPC server sends its HTTP/2 settings as soon as it accepts a connection. */
function greets(path: string): Promise<boolean> {
  const socket = connect({ path, timeout: greetingMsMax });
  return new Promise<boolean>((resolve) => {
    for (const event of ["data", "error", "timeout", "close"])
      socket.on(event, () => resolve(event === "data"));
  }).finally(() => socket.destroy());
}
