// A TCP client and server, run in different networks to measure the path between them. The server sends the data, as is
// typical.
// Modes: `serve PORT`, `stream ADDRESS PORT MS`, `connect ADDRESS PORT MS`, `first ADDRESS PORT MS`
import { connect, createServer, type Socket } from "node:net";

const chunk = Buffer.alloc(1024 * 1024);
/** The number of concurrent connections. */
const callersCount = 16;
const retryMs = 2;

const [mode = "", ...words] = process.argv.slice(2);
const [host = "", port = 0, durationMs = 0] = [words[0], Number(words[1]), Number(words[2])];

/** For the request `s`, streams data until the client disconnects. Responds to any other request with one byte. */
function serve(own: number): void {
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", (question) => {
      if (question.toString() === "s") send(socket);
      else socket.write("!");
    });
  });
  server.listen(own, () => process.stdout.write("ready\n"));
}

function send(socket: Socket): void {
  socket.write(chunk, (error) => {
    if (!error) send(socket);
  });
}

/** Returns bytes per second, measured after a warm-up of a quarter of the duration for TCP slow start. */
async function stream(): Promise<number> {
  let [bytes, startMs] = [0, 0];
  const callback = (count: number): boolean => {
    bytes += count;
    return true;
  };
  const socket = connect({ host, port, onread: { buffer: Buffer.alloc(chunk.length), callback } });
  socket.write("s");
  await new Promise((resolve) => setTimeout(resolve, durationMs / 4));
  [bytes, startMs] = [0, performance.now()];
  await new Promise((resolve) => setTimeout(resolve, durationMs));
  const rate = bytes / ((performance.now() - startMs) / 1000);
  socket.destroy();
  return rate;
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

const measures = { stream, connect: countConnections, first: waitForAnswer };
if (mode === "serve") serve(Number(words[0]));
else {
  const figure = await measures[mode as keyof typeof measures]();
  process.stdout.write(`${figure}\n`, () => process.exit(0));
}
