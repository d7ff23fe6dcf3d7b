// What a call knows of its end, against a server that does what none of ours does.
import { once } from "node:events";
import {
  constants,
  createServer,
  type Http2Server,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";
import { Worker } from "node:worker_threads";
import { status } from "@grpc/grpc-js";
import { encodeFrame } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ConnectionPool } from "./connection.ts";
import { type CallStatus, notExecutedTrailer, type RawCall } from "./raw-call.ts";

let server: Http2Server;
let sessions: ServerHttp2Session[];
let pool: ConnectionPool;
let answer: (stream: ServerHttp2Stream) => void;

beforeEach(async () => {
  sessions = [];
  server = createServer();
  server.on("session", (session) => sessions.push(session));
  server.on("stream", (stream) => {
    stream.on("error", () => {});
    answer(stream);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const target = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  pool = new ConnectionPool(target, { kind: "local" });
});

afterEach(() => {
  pool.close();
  for (const session of sessions) session.destroy();
  server.close();
});

async function open(
  deadlineMs = Infinity,
): Promise<{ readonly call: RawCall; readonly end: Promise<CallStatus> }> {
  const { promise, resolve } = Promise.withResolvers<CallStatus>();
  const options = { deadlineMs, isStreaming: true };
  const call = await pool.open("/test/Call", options, { onMessage: () => {}, onEnd: resolve });
  return { call, end: promise };
}

test.each([
  ["no more calls", constants.NGHTTP2_REFUSED_STREAM, status.UNAVAILABLE, "not-executed"],
  ["a cancel", constants.NGHTTP2_CANCEL, status.CANCELLED, "unknown"],
  ["an error", constants.NGHTTP2_INTERNAL_ERROR, status.INTERNAL, "unknown"],
  ["no error", constants.NGHTTP2_NO_ERROR, status.UNAVAILABLE, "unknown"],
] as const)("reset with %s", async (_, reset, code, knowledge) => {
  answer = (stream) => stream.close(reset);
  const { call, end } = await open();
  call.end(Buffer.of());
  expect(await end).toMatchObject({ code, knowledge });
});

test("a lost connection leaves the call's outcome unknown", async () => {
  answer = () => sessions[0]?.socket.destroy();
  const { call, end } = await open();
  call.end(Buffer.of());
  expect(await end).toMatchObject({ code: status.UNAVAILABLE, knowledge: "unknown" });
});

test("a connection that the peer closes ends its calls, and accepts no new ones", async () => {
  const streams: ServerHttp2Stream[] = [];
  answer = (stream) => {
    streams.push(stream);
    if (streams.length === 1) stream.session?.goaway(constants.NGHTTP2_NO_ERROR);
    else for (const each of streams) each.respond({ "grpc-status": "5" }, { endStream: true });
  };
  const first = await open();
  first.call.end(Buffer.of());
  while (pool.find() !== undefined) await new Promise(setImmediate);
  const second = await open();
  second.call.end(Buffer.of());
  const answered = { code: status.NOT_FOUND, knowledge: "answered" };
  expect(await Promise.all([first.end, second.end])).toMatchObject([answered, answered]);
  expect(sessions).toHaveLength(2);
});

test.each([
  [{ "grpc-status": "14", [notExecutedTrailer]: "1" }, "not-executed"],
  [{ "grpc-status": "14" }, "answered"],
] as const)("the response headers %j give the outcome %s", async (headers, knowledge) => {
  answer = (stream) => stream.respond(headers, { endStream: true });
  const { call, end } = await open();
  call.end(Buffer.of());
  expect(await end).toMatchObject({ code: status.UNAVAILABLE, knowledge });
});

test("a truncated response is an error, even with status OK", async () => {
  answer = (stream) => {
    stream.respond({ ":status": 200 }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.end(encodeFrame(Buffer.from("message")).subarray(0, 8));
  };
  const { call, end } = await open();
  call.end(Buffer.of());
  expect(await end).toMatchObject({ code: status.INTERNAL });
});

test("a server that does not speak gRPC is detected", async () => {
  answer = (stream) => stream.respond({ ":status": 503 }, { endStream: true });
  const { call, end } = await open();
  call.end(Buffer.of());
  expect(await end).toMatchObject({ code: status.UNAVAILABLE, knowledge: "unknown" });
});

test.each(["cancel", "deadline"])(
  "a stream that is aborted by %s never appears complete",
  async (how) => {
    // On a busy host, connecting can take longer than the deadline.
    answer = (stream) => stream.close();
    await (await open()).end;
    const seen: string[] = [];
    const closed = Promise.withResolvers<void>();
    answer = (stream) => {
      stream.respond({ ":status": 200 });
      stream.resume();
      for (const event of ["aborted", "end"]) stream.on(event, () => seen.push(event));
      stream.on("close", closed.resolve);
      stream.once("data", () => how === "cancel" && call.cancel());
    };
    const { call } = await open(how === "cancel" ? Infinity : Date.now() + 100);
    call.write(Buffer.from("half"));
    await closed.promise;
    expect(seen[0]).toBe("aborted");
  },
);

test("a call that cannot connect is known not to have been sent", async () => {
  server.close();
  await expect(open()).rejects.toMatchObject({ code: "unavailable" });
});

test("a call whose deadline passes before it connects is not sent", async () => {
  answer = () => expect.fail("it was made");
  await expect(open(Date.now() - 1)).rejects.toMatchObject({ code: "unavailable" });
});

/** Answers in a thread of its own, once `turn` is 1, and then makes it 2. */
const serverElsewhere = `
const { createServer } = require("node:http2");
const { parentPort, workerData: turn } = require("node:worker_threads");
const server = createServer().listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));
server.on("stream", (stream) => {
  stream.resume().on("end", () => {
    parentPort.postMessage("asked");
    Atomics.wait(turn, 0, 0);
    stream.respond({ ":status": 200, "grpc-status": "0" }, { endStream: true });
  });
  stream.on("close", () => setImmediate(() => {
    Atomics.store(turn, 0, 2);
    Atomics.notify(turn, 0);
  }));
});`;

test("a call whose response arrived while the process was stalled does not time out", async () => {
  const turn = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(serverElsewhere, { eval: true, workerData: turn });
  const [port] = await once(worker, "message");
  const elsewhere = new ConnectionPool(`127.0.0.1:${port}`, { kind: "local" });
  const { promise: end, resolve } = Promise.withResolvers<CallStatus>();
  const deadlineMs = Date.now() + 1000;
  const options = { deadlineMs, isStreaming: false };
  const call = await elsewhere.open("/test/Call", options, { onMessage: () => {}, onEnd: resolve });
  const asked = once(worker, "message");
  call.end(Buffer.of());
  await asked;
  Atomics.store(turn, 0, 1);
  Atomics.notify(turn, 0);
  Atomics.wait(turn, 0, 1);
  while (Date.now() <= deadlineMs + 1);
  expect(await end).toMatchObject({ code: status.OK });
  elsewhere.close();
  await worker.terminate();
});
