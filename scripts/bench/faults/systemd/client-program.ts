// Runs outside the swarm. Opens a new connection to each URL in its arguments five times a second, and prints one
// `Attempt` per line.
import { get } from "node:http";
import { text } from "node:stream/consumers";

export interface Attempt {
  readonly address: string;
  readonly sentMs: number;
  readonly tookMs: number;
  /** Empty on success. */
  readonly error: string;
}

/** The time after which musl's resolver gives up. */
const timeoutMs = 5000;

async function attempt(url: string): Promise<void> {
  const sentMs = Date.now();
  const error = await new Promise<string>((resolve, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(timeoutMs) };
    get(url, options, (response) => text(response).then(resolve, reject)).on("error", reject);
  }).then((body) => (body === "ok\n" ? "" : "the call by name failed"), String);
  const { hostname: address } = new URL(url);
  const result: Attempt = { address, sentMs, tookMs: Date.now() - sentMs, error };
  process.stdout.write(`${JSON.stringify(result)}\n`);
}

setInterval(() => process.argv.slice(2).map(attempt), 200);
