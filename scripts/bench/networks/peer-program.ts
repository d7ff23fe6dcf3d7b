// A TCP client and server, run in different networks to measure the path between them.
// Modes: `serve PORT`, `connect ADDRESS PORT MS`, `first ADDRESS PORT MS`
import { connect, createServer } from "node:net";

/** The number of concurrent connections. */
const callersCount = 16;
const retryMs = 2;

const [mode = "", ...words] = process.argv.slice(2);
const [host = "", port = 0, durationMs = 0] = [words[0], Number(words[1]), Number(words[2])];

/** Responds to a request with one byte. */
function serve(own: number): void {
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", () => socket.write("!"));
  });
  server.listen(own, () => process.stdout.write("ready\n"));
}

/** Returns new connections per second, each with one request and response. */
async function countConnections(): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const call = async (): Promise<void> => {
    while (performance.now() - startMs < durationMs) {
      await ask();
      count += 1;
    }
  };
  await Promise.all(Array.from({ length: callersCount }, call));
  return count / ((performance.now() - startMs) / 1000);
}

/** Returns the wall-clock time of the first response. */
async function waitForAnswer(): Promise<number> {
  const endMs = Date.now() + durationMs;
  while (Date.now() < endMs) {
    const isAnswered = await ask().then(
      () => true,
      () => false,
    );
    if (isAnswered) return Date.now();
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
  throw new Error(`${host}:${port} did not respond within ${durationMs} ms`);
}

function ask(): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port });
    socket.write("?");
    socket.once("data", () => {
      // A reset avoids TIME_WAIT, which would exhaust the ephemeral ports.
      socket.resetAndDestroy();
      resolve();
    });
    socket.once("error", reject);
    socket.once("end", () => reject(new Error("the connection closed without a response")));
  });
}

const measures = { connect: countConnections, first: waitForAnswer };
if (mode === "serve") serve(Number(words[0]));
else {
  const figure = await measures[mode as keyof typeof measures]();
  process.stdout.write(`${figure}\n`, () => process.exit(0));
}
