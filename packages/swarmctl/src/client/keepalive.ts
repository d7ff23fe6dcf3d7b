import type { Http2Connection } from "./http2/http2-connection.ts";

export const keepaliveIntervalMs = 5000;
const silentIntervalsMax = 3;

/**
 * Pings a silent connection, and closes it if it stays silent, so that the next call reconnects. Intervals are counted
 * instead of time, because a suspended client has had no chance to read. Returns a stop function.
 */
export function startKeepalive(connection: Http2Connection, intervalMs: number): () => void {
  let { receivedBytes } = connection;
  let silentIntervals = 0;
  const timer = setInterval(() => {
    silentIntervals = connection.receivedBytes === receivedBytes ? silentIntervals + 1 : 0;
    receivedBytes = connection.receivedBytes;
    if (silentIntervals > silentIntervalsMax) connection.destroy();
    else if (silentIntervals === 1 && !connection.isClosed) connection.ping();
  }, intervalMs).unref();
  return () => clearInterval(timer);
}
