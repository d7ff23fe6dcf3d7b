// Sends requests at a constant rate, with a limited number in flight, until standard input closes. Then prints
// the results. Each request opens a new connection unless --keep is given.
// Usage: steady-caller-program.ts --every-ms=N [--keep] [--tls-host=NAME] URL...
import http from "node:http";
import https from "node:https";
import { parseArgs } from "node:util";
import type { CallCounts } from "./steady-caller.ts";

const patienceMs = 5000;

const { values, positionals: urls } = parseArgs({
  options: {
    keep: { type: "boolean" },
    "every-ms": { type: "string" },
    "tls-host": { type: "string" },
  },
  allowPositionals: true,
});
const host = values["tls-host"];
const { Agent, get } = host === undefined ? http : https;
const headers = host === undefined ? {} : { host };
const everyMs = Number(values["every-ms"]);
/** Without a limit, a server that is short of CPU builds up a queue until every request times out. A lost request still fails. */
const inFlightMax = Math.max(3, 500 / everyMs);
const agent = values.keep === true ? new Agent({ keepAlive: true }) : false;
const failures: string[] = [];
let done = 0;
let ended = 0;
let begun = 0;

/** Resolves to false if the server had already closed the reused connection. */
function isAnswered(url: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const request = get(url, { agent, headers, timeout: patienceMs }, (response) => {
      response.on("error", reject);
      response.on("end", () => {
        if (response.statusCode === 200) resolve(true);
        else reject(new Error(`status ${response.statusCode}`));
      });
      response.resume();
    });
    request.on("timeout", () => request.destroy(new Error(`no answer in ${patienceMs} ms`)));
    request.on("error", (error: NodeJS.ErrnoException) => {
      if (request.reusedSocket && error.code === "ECONNRESET") resolve(false);
      else reject(error);
    });
  });
}

async function call(url: string): Promise<void> {
  const beganAt = new Date().toISOString();
  try {
    // A server may close a keep-alive connection while a request is in flight. HTTP allows the client to retry.
    while (!(await isAnswered(url))) ended += 1;
    done += 1;
  } catch (error) {
    failures.push(`${beganAt} ${url}: ${error instanceof Error ? error.message : error}`);
  }
}

const calls = new Set<Promise<void>>();
const timer = setInterval(() => {
  if (calls.size >= inFlightMax) return;
  const calling = call(urls[begun % urls.length] ?? "");
  begun += 1;
  calls.add(calling);
  void calling.then(() => calls.delete(calling));
}, everyMs);

process.stdin.resume();
process.stdin.once("end", async () => {
  clearInterval(timer);
  await Promise.all(calls);
  const counts: CallCounts = { done, ended, failures };
  process.stdout.write(JSON.stringify(counts));
});
