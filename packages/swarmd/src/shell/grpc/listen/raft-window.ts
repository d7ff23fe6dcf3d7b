// How much of the log another manager may send before it hears that it has arrived. HTTP/2 begins with 64 KiB and Node never
// raises that: it would be all that a round trip carries, however wide the line, and a turn of a busy manager counts as one.
//
// Heartbeats and pings wait behind what is on its way. So the window doubles only when the line has carried all of it in a moment.
import type { Http2Session, ServerHttp2Stream } from "node:http2";
import { services } from "@swarmkit/proto";
import type { Millis } from "../../../core/lib/time.ts";

const windowBytesFirst = 65_535;
const windowBytesMax = 4 * 1024 * 1024;
/** Twice as much then takes less than the second after which a leader that is not heard may be replaced. */
const momentMs: Millis = 300;

const raftPaths: ReadonlySet<unknown> = new Set(
  [services.Raft, services.RaftLink].flatMap(Object.values).map(({ path }) => path),
);

/** Whether a call is one of Raft's, which have connections of their own. */
export function isRaftPath(path: string | undefined): boolean {
  return raftPaths.has(path);
}

/** The window of one connection. */
export class GrowingWindow {
  #bytes = windowBytesFirst;
  #countedSince: Millis = Number.NEGATIVE_INFINITY;
  #countedBytes = 0;

  /** Told of what arrives; answers the window if it has grown. */
  count(arrivedBytes: number, now: Millis): number | undefined {
    if (now - this.#countedSince > momentMs) this.#countAnew(now);
    this.#countedBytes += arrivedBytes;
    if (this.#bytes === windowBytesMax || this.#countedBytes <= this.#bytes) return undefined;
    this.#countAnew(now);
    this.#bytes = Math.min(2 * this.#bytes, windowBytesMax);
    return this.#bytes;
  }

  #countAnew(now: Millis): void {
    this.#countedSince = now;
    this.#countedBytes = 0;
  }
}

const windows = new WeakMap<Http2Session, GrowingWindow>();

/** For the call's connection and each of its streams. Only for managers: it is memory that the caller may fill. */
export function growWindowWith(stream: ServerHttp2Stream, session: Http2Session): void {
  const window = windows.get(session) ?? new GrowingWindow();
  windows.set(session, window);
  stream.on("data", ({ length }: Buffer) => {
    const bytes = window.count(length, performance.now());
    if (bytes === undefined || session.destroyed) return;
    session.settings({ initialWindowSize: bytes });
    session.setLocalWindowSize(bytes);
  });
}
