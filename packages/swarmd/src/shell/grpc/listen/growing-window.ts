// Sizes the HTTP/2 flow control window of a connection that carries bulk data. The window starts at 64 KiB and Node.js
// never raises it, which would limit each round trip to that amount regardless of bandwidth. An event loop iteration of
// a busy manager counts as a round trip.
//
// Heartbeats and pings queue behind data in flight, so the window doubles only after a full window was transferred
// quickly.
import type { Http2Session, ServerHttp2Stream } from "node:http2";
import { services } from "@swarmkit/proto";
import type { Millis } from "../../../core/lib/time.ts";

const windowBytesFirst = 65_535;
export const raftWindowBytes: number = 4 * 1024 * 1024;
/**
 * A full window must arrive within this time, so that twice as much takes less than the one-second election timeout.
 */
const momentMs: Millis = 300;

const raftPaths: ReadonlySet<unknown> = new Set(
  [services.Raft, services.RaftLink].flatMap(Object.values).map(({ path }) => path),
);

/** Whether a call is a Raft RPC. These use dedicated connections. */
export function isRaftPath(path: string | undefined): boolean {
  return raftPaths.has(path);
}

/** The flow control window of one connection. */
export class GrowingWindow {
  readonly #bytesMax: number;
  #bytes = windowBytesFirst;
  #countedSince: Millis = Number.NEGATIVE_INFINITY;
  #countedBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Records received bytes. Returns the new window size if it has grown. */
  count(arrivedBytes: number, now: Millis): number | undefined {
    if (now - this.#countedSince > momentMs) this.#restartCount(now);
    this.#countedBytes += arrivedBytes;
    if (this.#bytes === this.#bytesMax || this.#countedBytes <= this.#bytes) return undefined;
    this.#restartCount(now);
    this.#bytes = Math.min(2 * this.#bytes, this.#bytesMax);
    return this.#bytes;
  }

  #restartCount(now: Millis): void {
    this.#countedSince = now;
    this.#countedBytes = 0;
  }
}

const windows = new WeakMap<Http2Session, GrowingWindow>();

/** Grows the window of the call's connection and all its streams. The peer can fill that much memory per stream. */
export function growWindowWith(
  stream: ServerHttp2Stream,
  session: Http2Session,
  bytesMax: number,
): void {
  const window = windows.get(session) ?? new GrowingWindow(bytesMax);
  windows.set(session, window);
  stream.on("data", ({ length }: Buffer) => {
    const bytes = window.count(length, performance.now());
    if (bytes === undefined || session.destroyed) return;
    session.settings({ initialWindowSize: bytes });
    session.setLocalWindowSize(bytes);
  });
}
