// Accepts every request, and appends it to a file as a line of JSON. Usage: webhook-program.ts PORT FILE
import { appendFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

const [port = "", file = ""] = process.argv.slice(2);

createServer((request, response) => {
  const record = (body: string): void => {
    const { id = "", problems = [] } = JSON.parse(body || "{}");
    const delivery = { receiver: request.url?.slice(1), atMs: Date.now(), id, problems };
    appendFileSync(file, `${JSON.stringify(delivery)}\n`);
    response.end();
  };
  text(request).then(record, () => response.destroy());
}).listen(Number(port));
process.stdin.resume().once("end", () => process.exit());
