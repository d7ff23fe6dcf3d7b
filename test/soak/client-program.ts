// Sends the shop's requests to every host at a constant rate, and prints each result as a line of JSON.
// Usage: client-program.ts HOST_NAME CA_FILE ADDRESS...
import { readFileSync } from "node:fs";
import { request as requestHttp } from "node:http";
import { Agent, type RequestOptions, request as requestHttps } from "node:https";
import { text } from "node:stream/consumers";
import { describeError } from "../../scripts/lib/base/run.ts";
import type { RequestKind, RequestResult } from "./requests.ts";

const intervalMs = 150;
const timeoutMs = 5000;

const [host = "", caFile = "", ...addresses] = process.argv.slice(2);
const tls = { ca: readFileSync(caFile), servername: host };
const keepAlive: RequestOptions = { agent: new Agent({ ...tls, keepAlive: true }) };
const routes: readonly (readonly [RequestKind, string, RequestOptions])[] = [
  ["health", "https://ADDRESS/health", keepAlive],
  ["order", "https://ADDRESS/orders", { method: "POST", agent: new Agent(tls) }],
  ["health", "http://ADDRESS:8000/health", { agent: false }],
  ["file", "http://ADDRESS:8001/cgi-bin/save?FILE", { agent: false }],
  ["health", "https://ADDRESS/health", keepAlive],
  ["status", "http://ADDRESS:8000/", { agent: false }],
  ["health", "http://ADDRESS:8000/health", { agent: false }],
  ["file", "http://ADDRESS:8002/cgi-bin/save?FILE", { agent: false }],
];

function send(url: string, options: RequestOptions): Promise<string> {
  return new Promise((resolve, reject) => {
    const request = (url.startsWith("https:") ? requestHttps : requestHttp)(url, options);
    request.on("response", (response) => {
      const { statusCode = 0 } = response;
      text(response).then(
        (body) => (statusCode < 300 ? resolve(body) : reject(new Error(`status ${statusCode}`))),
        reject,
      );
    });
    request.on("error", (error: NodeJS.ErrnoException) => {
      // A server may close a keep-alive connection while a request is in flight. HTTP allows the client to retry.
      if (request.reusedSocket && error.code === "ECONNRESET") resolve(send(url, options));
      else reject(error);
    });
    request.end();
  });
}

async function call(kind: RequestKind, url: string, options: RequestOptions): Promise<void> {
  const startMs = Date.now();
  const signal = AbortSignal.timeout(timeoutMs);
  const outcome = await send(url.replace("FILE", `${count}=${startMs}`), {
    ...options,
    headers: { host },
    signal,
  })
    .then((body) => JSON.parse(body))
    .then(({ order, file }) => ({ order, file }))
    .catch((error: unknown) => ({ error: signal.aborted ? "timed out" : describeError(error) }));
  const result: RequestResult = { kind, url, startMs, endMs: Date.now(), ...outcome };
  process.stdout.write(`${JSON.stringify(result)}\n`);
}

const calls = addresses.flatMap((address) =>
  routes.map(
    ([kind, url, options]) =>
      () =>
        call(kind, url.replace("ADDRESS", address), options),
  ),
);
let count = 0;
const timer = setInterval(() => void calls[count++ % calls.length]?.(), intervalMs);
process.stdin.resume().once("end", () => clearInterval(timer));
