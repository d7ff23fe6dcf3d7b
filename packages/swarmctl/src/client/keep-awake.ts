// sshd delays a small packet until the previous one is acknowledged (Nagle's algorithm), and an idle client delays its
// ACK by 40 ms. A short response consists of several small packets, so it would stall.
import type { Http2Connection } from "./http2/http2-connection.ts";

const intervalMs = 5;
/** Enough to cover a short response. For a longer one, 40 ms does not matter. */
const pingsMax = 20;

/** Sends pings while a response is in flight, so that TCP ACKs go out promptly. */
export function keepAwake(connection: Http2Connection): void {
  let left = pingsMax;
  const timer = setInterval(() => {
    // Only Go SwarmKit managers use TLS here, and they treat frequent pings as an attack.
    const isUnwelcome = connection.isClosed || connection.isEncrypted;
    if (left === 0 || isUnwelcome) return clearInterval(timer);
    left -= 1;
    connection.ping();
  }, intervalMs);
  timer.unref();
}
