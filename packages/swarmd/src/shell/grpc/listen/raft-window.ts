// How much of the log another manager may send before it hears that it has arrived. HTTP/2 begins with 64 KiB and Node never
// raises that: it would be all that a round trip carries, however wide the line, and a turn of a busy manager counts as one.
import type { Http2Session } from "node:http2";
import { services } from "@swarmkit/proto";

/**
 * Pings wait behind what is on its way. This takes little more than a second on the slowest line that carries a snapshot's pieces in
 * time, which is less than they are given.
 */
export const raftWindowBytes: number = 512 * 1024;

const raftPaths: ReadonlySet<unknown> = new Set(
  [services.Raft, services.RaftLink].flatMap(Object.values).map(({ path }) => path),
);

/** Whether a call is one of Raft's, which have connections of their own. */
export function isRaftPath(path: string | undefined): boolean {
  return raftPaths.has(path);
}

const widened = new WeakSet<Http2Session>();

/** For the connection and each of its streams. Only for managers: it is memory that the caller may fill. */
export function widenWindow(session: Http2Session): void {
  if (widened.has(session)) return;
  widened.add(session);
  session.settings({ initialWindowSize: raftWindowBytes });
  session.setLocalWindowSize(raftWindowBytes);
}
