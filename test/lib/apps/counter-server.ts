// The test application's server, which counts visitors in Redis. It runs standalone in a container, so it imports
// nothing from this repository.
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect, type Socket } from "node:net";
import { hostname } from "node:os";

const port = 8080;
const storePort = 6379;
/** The task's health check tests for this file. */
const readyFile = "/run/ready";
const password = readFileSync("/run/secrets/store-password", "utf8");

/** Callbacks for pending replies from the store, oldest first. */
const waiting: ((line: string) => void)[] = [];
const store: Socket = connect(storePort, "store");
let received = "";
store.setEncoding("utf8");
store.on("data", (text: string) => {
  const lines = (received + text).split("\r\n");
  received = lines.pop() ?? "";
  for (const line of lines) waiting.shift()?.(line);
});
// Exit if the store connection closes, so that the swarm restarts the task.
store.on("close", () => process.exit(1));
store.on("error", (error) => process.stderr.write(`store: ${error.message}\n`));

function ask(command: string): Promise<string> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    store.write(`${command}\r\n`);
  });
}

const server = createServer(async (request, response) => {
  const answer = await ask("INCR visitors");
  response.statusCode = answer.startsWith(":") ? 200 : 500;
  const caller = request.headers["x-forwarded-for"];
  const visitors = Number(answer.slice(1));
  response.end(
    JSON.stringify({ version: process.env["VERSION"], task: hostname(), caller, visitors }),
  );
});

const greeting = await ask(`AUTH ${password}`);
if (greeting !== "+OK") throw new Error(`the store refuses: ${greeting}`);
server.listen(port, () => writeFileSync(readyFile, ""));
process.on("SIGTERM", () => server.close(() => process.exit(0)));
