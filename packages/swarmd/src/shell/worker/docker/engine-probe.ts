// Tests whether dockerd and containerd respond. Each probe reconnects, because an engine that is shutting down
// refuses new connections but still serves open ones.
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
    const error = await request(socketPath, path, signal);
    if (ownShortages.has(error?.code)) throw error;
    if (error?.code !== "EAGAIN") return error === undefined;
    // The engine is listening, but its backlog is full.
    await delay(backlogRetryMs, undefined, { signal });
  }
}

/**
 * Keeps an idle connection until it is closed, and returns whether the engine had accepted it. The engine closes one
 * only to shut down. With socket activation, there is no earlier sign: new connections still succeed, and the event
 * stream ends last.
 */
export function holdConnection(socketPath: string, signal: AbortSignal): Promise<boolean> {
  const socket = connect({ path: socketPath, signal }).on("error", () => undefined);
  socket.resume().write("GET /_ping HTTP/1.1\r\nHost: localhost\r\n\r\n");
  return new Promise((resolve) => socket.on("close", () => resolve(socket.bytesRead > 0)));
}

/** Returns the error, if any. Node's HTTP client would take several times the CPU time to parse an unused response. */
function request(
  socketPath: string,
  path: string,
  signal: AbortSignal,
): Promise<NodeJS.ErrnoException | undefined> {
  const socket = connect({ path: socketPath, signal });
  socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`);
  return new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
    socket.on("data", () => resolve(undefined)).on("error", resolve);
    socket.on("end", () => resolve(new Error("closed without a response")));
  }).finally(() => socket.destroy());
}

/** A gRPC server sends its HTTP/2 settings as soon as it accepts a connection. */
function greets(path: string): Promise<boolean> {
  const socket = connect({ path, timeout: greetingMsMax });
  return new Promise<boolean>((resolve) => {
    for (const event of ["data", "error", "timeout", "close"])
      socket.on(event, () => resolve(event === "data"));
  }).finally(() => socket.destroy());
}
