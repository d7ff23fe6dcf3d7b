// Runs outside the swarm, against an echo service. Opens a new connection five times a second, and holds several
// long-lived ones, which reconnect when they break. Prints one `Sighting` per line.
import { connect } from "node:net";

export interface Sighting {
  readonly atMs: number;
  /** `failed` is a new connection without an answer, and `reset` a long-lived one that has broken. */
  readonly kind: "answered" | "failed" | "reset";
  /** The number of the long-lived connection. */
  readonly line?: number;
}

const intervalMs = 200;
const timeoutMs = 3000;
const longLivedCount = 6;
/** Larger than one packet, or an MTU black hole would not show. */
const request = "?".repeat(2000);
const [host = "", portText] = process.argv.slice(2);
const port = Number(portText);

function print(sighting: Sighting): void {
  process.stdout.write(`${JSON.stringify(sighting)}\n`);
}

function callOnce(): void {
  const atMs = Date.now();
  let kind: Sighting["kind"] = "failed";
  const socket = connect({ host, port, signal: AbortSignal.timeout(timeoutMs) });
  socket.on("error", () => undefined).on("close", () => print({ atMs, kind }));
  socket.write(request);
  socket.on("data", () => {
    if (socket.bytesRead < request.length) return;
    kind = "answered";
    socket.destroy();
  });
}

function hold(line: number): void {
  let hasAnswered = false;
  const socket = connect({ host, port });
  const timer = setInterval(() => socket.write("?\n"), intervalMs);
  socket.on("data", () => {
    hasAnswered = true;
  });
  socket.on("error", () => undefined);
  socket.on("close", () => {
    clearInterval(timer);
    if (hasAnswered) print({ atMs: Date.now(), kind: "reset", line });
    setTimeout(hold, intervalMs, line);
  });
}

setInterval(callOnce, intervalMs);
for (let line = 0; line < longLivedCount; line += 1) hold(line);
