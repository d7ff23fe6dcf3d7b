import { createConnection, createServer, type Socket } from "node:net";
import { addAbortSignal } from "node:stream";
import type { Millis } from "../../core/lib/time.ts";
import { listen, trackConnections } from "./net/listen.ts";

/** A process that holds the lock this long is assumed to be suspended or not to be swarmd. */
const turnMsMax: Millis = 30_000;
/** How often another process may win the lock first. Also bounds the retries for a lock that can never be acquired. */
const attemptsMax = 1000;

/** Runs `work` while holding the host-wide lock `name`, which also excludes other callers in this process. */
export async function inTurn<T>(
  name: string,
  signal: AbortSignal | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const limit = AbortSignal.timeout(turnMsMax);
  const turn = await takeTurn(
    name,
    signal === undefined ? limit : AbortSignal.any([signal, limit]),
  );
  try {
    signal?.throwIfAborted();
    return await work();
  } finally {
    turn?.end();
  }
}

export interface Turn {
  end(): void;
}

/** Acquires the lock and holds it until it is released. Returns undefined if it cannot be acquired. */
export async function takeTurn(name: string, signal: AbortSignal): Promise<Turn | undefined> {
  const path = `\0swarmd-${name}`;
  for (let attempt = 0; attempt < attemptsMax && !signal.aborted; attempt++) {
    const server = createServer(keepWaiter);
    const end = trackConnections(server);
    try {
      await listen(server, { path });
      // The lock must not keep the process alive.
      server.unref();
      return { end };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") return undefined;
    }
    await untilEnded(path, signal);
  }
  return undefined;
}

/** A waiter stays connected until the lock is released, or until it gives up. */
function keepWaiter(socket: Socket): void {
  socket.on("error", () => undefined);
  socket.resume();
  socket.unref();
}

async function untilEnded(path: string, signal: AbortSignal): Promise<void> {
  const socket = addAbortSignal(signal, createConnection(path));
  // A refused connection means that the lock was just released.
  socket.on("error", () => undefined);
  socket.resume();
  await new Promise((resolve) => socket.once("close", resolve));
}
