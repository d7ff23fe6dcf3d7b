// Runs outside the cluster. Requests each URL in its arguments once a second, and prints one `Round` per line. Also
// serves as the external server that tasks call; its address replaces OUTSIDE in the URLs.
import { createServer, get } from "node:http";
import { networkInterfaces } from "node:os";
import { text } from "node:stream/consumers";

export interface Round {
  readonly sentMs: number;
  /** In the order of the URLs. */
  readonly failures: readonly boolean[];
}

const timeoutMs = 3000;
const address = networkInterfaces()["eth0"]?.[0]?.address ?? "";
const urls = process.argv.slice(2).map((url) => url.replace("OUTSIDE", address));

async function fails(url: string): Promise<boolean> {
  const body = new Promise<string>((resolve, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(timeoutMs) };
    get(url, options, (response) => text(response).then(resolve, reject)).on("error", reject);
  });
  return (await body.catch(() => "")) !== "ok\n";
}

createServer((_, response) => response.end()).listen(80, address);
setInterval(async () => {
  const round: Round = { sentMs: Date.now(), failures: await Promise.all(urls.map(fails)) };
  process.stdout.write(`${JSON.stringify(round)}\n`);
}, 1000);
