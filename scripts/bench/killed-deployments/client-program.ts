// Runs outside the swarm. Requests each URL at a fixed rate, and prints the URL's index and the time for every response
// that has the expected value.
import { get as getHttp } from "node:http";
import { get as getHttps } from "node:https";
import { text } from "node:stream/consumers";

const intervalMs = 100;
const timeoutMs = 2000;
const [host = "", value = "", ...urls] = process.argv.slice(2);

function request(url: string): Promise<string> {
  const get = url.startsWith("https:") ? getHttps : getHttp;
  const signal = AbortSignal.timeout(timeoutMs);
  // The gateway has only a self-signed certificate.
  const options = { headers: { host }, rejectUnauthorized: false, signal };
  return new Promise((resolve, reject) => {
    get(url, options, (response) => text(response).then(resolve, reject)).on("error", reject);
  });
}

for (const [index, url] of urls.entries()) {
  setInterval(async () => {
    const body = await request(url).catch(() => "");
    if (body.includes(value)) process.stdout.write(`${index} ${Date.now()}\n`);
  }, intervalMs);
}
