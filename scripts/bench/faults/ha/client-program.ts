// Runs outside the swarm. Sends a plain request and a write to one address five times a second, each on a new connection
// and without retries, and prints one `Round` per line, in the order of sending.
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { text } from "node:stream/consumers";

export interface Reply {
  readonly tookMs: number;
  /** Empty if the request has succeeded. */
  readonly error: string;
}

export interface Round {
  readonly sentMs: number;
  readonly note: string;
  readonly plain: Reply;
  readonly write: Reply;
}

const intervalMs = 200;
const timeoutMs = 5000;
const [address, host, certificate = ""] = process.argv.slice(2);
const ca = readFileSync(certificate);

async function send(method: string, path: string, wanted: number, body?: string): Promise<Reply> {
  const startMs = Date.now();
  const error = await new Promise<string>((resolve, reject) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const options = { host: address, headers: { host }, method, path, ca, agent: false, signal };
    const sent = request(options, (response) => {
      const result = response.statusCode === wanted ? "" : `status ${response.statusCode}`;
      text(response).then(() => resolve(result), reject);
    });
    sent.on("error", reject).end(body);
  }).catch(({ code }) => (code === "ABORT_ERR" ? "timeout" : String(code)));
  return { tookMs: Date.now() - startMs, error };
}

let printed = Promise.resolve();
setInterval(() => {
  const sentMs = Date.now();
  const note = randomUUID();
  const plain = send("GET", "/", 200);
  const write = send("POST", "/notes", 201, note);
  printed = printed.then(async () => {
    const round: Round = { sentMs, note, plain: await plain, write: await write };
    process.stdout.write(`${JSON.stringify(round)}\n`);
  });
}, intervalMs);
