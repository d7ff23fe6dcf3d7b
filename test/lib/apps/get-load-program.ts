// Sends GET requests until its input ends: `TIMEOUT_MS HOST URL...`. Each URL has several clients with one keep-alive connection each.
import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const clientsPerUrl = 4;

const [timeoutMs, host = "", ...urls] = process.argv.slice(2);
const result = { count: 0, longestMs: 0, failures: [] as { startedAt: number; why: string }[] };

async function startClient(url: string): Promise<{ readonly done: Promise<void> }> {
  const { Agent, get } = url.startsWith("https:") ? https : http;
  const agent = new Agent({ keepAlive: true });
  const send = async (): Promise<void> => {
    const startedAt = Date.now();
    try {
      const signal = AbortSignal.timeout(Number(timeoutMs));
      const request = get(url, { agent, signal, servername: host, headers: { host } });
      const [response] = await once(
        request.on("error", () => undefined),
        "response",
      );
      const body = await text(response);
      if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body}`);
    } catch (error) {
      result.failures.push({ startedAt, why: `${url}: ${error}` });
    }
    result.count += 1;
    result.longestMs = Math.max(result.longestMs, Date.now() - startedAt);
  };
  const repeat = async (): Promise<void> => {
    while (!process.stdin.readableEnded) await Promise.all([send(), sleep(500)]);
  };
  await send();
  return { done: repeat() };
}

process.stdin.resume();
const clients = await Promise.all(
  urls.flatMap((url) => Array.from({ length: clientsPerUrl }, () => startClient(url))),
);
process.stdout.write("ready\n");
await Promise.all(clients.map(({ done }) => done));
process.stdout.write(JSON.stringify(result), () => process.exit(0));
