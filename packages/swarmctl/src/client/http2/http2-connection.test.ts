import { setImmediate } from "node:timers/promises";
import { beforeEach, describe, expect, test } from "vitest";
import { FrameServer } from "../../testing/frame-server.ts";
import { flags, frameTypes } from "./frames.ts";
import { Http2Error } from "./http2-error.ts";
import type { Http2Stream } from "./http2-stream.ts";

const { data, headers, resetStream, settings, ping, goAway, windowUpdate } = frameTypes;
const { ack, endHeaders, endStream, padded } = flags;
const MiB = 1024 * 1024;

let server: FrameServer;

beforeEach(() => {
  server = new FrameServer();
});

function numbers(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  values.forEach((value, index) => void bytes.writeUInt32BE(value, 4 * index));
  return bytes;
}

/** One of the server's settings. */
function setting(id: number, value: number): Buffer {
  return Buffer.concat([Buffer.of(0, id), numbers(value)]);
}

async function readAll(stream: Http2Stream): Promise<string> {
  let text = "";
  for (let piece = await stream.read(); piece !== undefined; piece = await stream.read()) {
    text += String(piece);
  }
  return text;
}

/** A frame that was sent before has been dealt with, and so has what followed from it. */
async function untilHeard(): Promise<void> {
  server.send(ping, { payload: Buffer.alloc(8) });
  await server.take(ping);
  await setImmediate();
}

describe("a connection", () => {
  test("reports whether the server has sent anything", async () => {
    server.send(settings);
    expect(await server.connection.hasSpoken).toBe(true);
    const silent = new FrameServer();
    silent.end();
    expect(await silent.connection.hasSpoken).toBe(false);
  });

  test("acknowledges settings and pings, and ignores unknown frames", async () => {
    server.send(settings, { payload: setting(77, 1) });
    server.send(200, { streamId: 9, payload: Buffer.from("new") });
    const payload = Buffer.from("12345678");
    server.send(ping, { payload });
    expect(await server.take(settings, 2)).toMatchObject([{ flags: 0 }, { flags: ack }]);
    expect(await server.take(ping)).toMatchObject([{ flags: ack, payload }]);
  });

  test("finishes accepted streams after GOAWAY, and rejects new ones", async () => {
    server.send(settings);
    const [first, second] = [server.connection.request({}), server.connection.request({})];
    await server.take(headers, 2);
    server.send(goAway, { payload: numbers(1, 0) });
    await server.connection.closed;
    await expect(second.read()).rejects.toThrow("the server is closing the connection");
    await expect(server.connection.request({}).read()).rejects.toThrow(
      "the server is closing the connection",
    );
    server.sendHeaders(1, endHeaders | endStream, { ":status": "200" });
    expect(await first.read()).toBeUndefined();
  });

  test("respects the server's limit of concurrent streams", async () => {
    server.send(settings, { payload: setting(3, 1) });
    await server.connection.hasSpoken;
    const calls = [1, 2, 3].map(() => server.connection.request({}));
    for (const call of calls) void call.write(Buffer.from("x"), true);
    calls[1]?.cancel(new Error("changed his mind"));
    for (const streamId of [1, 3]) {
      expect(await server.take(data)).toMatchObject([{ streamId, flags: endStream }]);
      await untilHeard();
      expect(server.count(data)).toBe(0);
      server.sendHeaders(streamId, endHeaders | endStream, { ":status": "200" });
    }
    expect(await calls[2]?.read()).toBeUndefined();
  });
});

describe("a response", () => {
  let stream: Http2Stream;

  beforeEach(() => {
    server.send(settings);
    stream = server.connection.request({ ":path": "/a" });
    void stream.write(Buffer.from("question"), true);
  });

  test("comes with its headers in several frames, padding, and trailers", async () => {
    server.sendHeaders(1, 0, { ":status": "200" });
    server.send(frameTypes.continuation, { streamId: 1, flags: endHeaders });
    server.send(data, { streamId: 1, flags: padded, payload: Buffer.from("\x02ab\0\0") });
    server.send(data, { streamId: 1, payload: Buffer.from("c") });
    server.sendHeaders(1, endHeaders | endStream, { "grpc-status": "0" });
    expect(await readAll(stream)).toBe("abc");
    expect(stream.headers).toEqual(new Map([[":status", "200"]]));
    expect(stream.trailers).toEqual(new Map([["grpc-status", "0"]]));
  });

  test("that the server resets is readable up to the reset", async () => {
    server.sendHeaders(1, endHeaders, { ":status": "200" });
    server.send(data, { streamId: 1, payload: Buffer.from("a") });
    server.send(resetStream, { streamId: 1, payload: numbers(2) });
    expect(String(await stream.read())).toBe("a");
    await expect(stream.read()).rejects.toThrow("reset the stream (HTTP/2 error 2)");
  });

  test("that is canceled resets its stream, and later frames are ignored", async () => {
    await server.take(data);
    stream.cancel(new Error("enough"));
    expect(await server.take(resetStream)).toMatchObject([{ streamId: 1, payload: numbers(8) }]);
    server.sendHeaders(1, endHeaders, { ":status": "200" });
    server.send(data, { streamId: 1, payload: Buffer.from("a") });
    await untilHeard();
    await expect(stream.read()).rejects.toThrow("enough");
  });

  test("that is fully received can still be canceled", async () => {
    server.sendHeaders(1, endHeaders, { ":status": "200" });
    server.send(data, { streamId: 1, payload: Buffer.from("a"), flags: endStream });
    await untilHeard();
    stream.cancel(new Error("enough"));
    await expect(stream.read()).rejects.toThrow("enough");
    expect(server.count(resetStream)).toBe(0);
  });

  test("applies backpressure when the reader is slow", async () => {
    await server.take(windowUpdate);
    server.sendHeaders(1, endHeaders, { ":status": "200" });
    const payload = Buffer.alloc(16_384);
    const send = () => server.send(data, { streamId: 1, payload });
    for (let sent = 0; sent < 8 * MiB; sent += payload.length) send();
    await untilHeard();
    // The connection's window is open again, the stream's is not.
    const updates = await server.take(windowUpdate, 2);
    expect(updates.map(({ streamId }) => streamId)).toEqual([0, 0]);
    for (let read = 0; read < 4 * MiB; read += payload.length) await stream.read();
    const [update] = await server.take(windowUpdate);
    expect(update).toMatchObject({ streamId: 1, payload: numbers(4 * MiB) });
    for (let sent = 0; sent <= 4 * MiB; sent += payload.length) send();
    expect(await server.take(goAway)).toMatchObject([{ payload: numbers(0, 3) }]);
  });
});

describe("a long request", () => {
  const sizes = async (count: number): Promise<readonly number[]> =>
    (await server.take(data, count)).map(({ payload }) => payload.length);

  test("respects the server's flow control and maximum frame size", async () => {
    server.send(settings, { payload: setting(4, 20_000) });
    await server.connection.hasSpoken;
    const stream = server.connection.request({});
    let isSent = false;
    const sending = stream.write(Buffer.alloc(90_000), true).then(() => {
      isSent = true;
    });
    expect(await sizes(2)).toEqual([16_384, 3616]);
    server.send(settings, { payload: setting(4, 10_000) });
    server.send(windowUpdate, { streamId: 1, payload: numbers(10_000) });
    await untilHeard();
    expect(server.count(data)).toBe(0);
    server.send(windowUpdate, { streamId: 1, payload: numbers(100_000) });
    expect(await sizes(3)).toEqual([16_384, 16_384, 12_767]);
    await untilHeard();
    expect(isSent).toBe(false);
    server.send(windowUpdate, { payload: numbers(100_000) });
    expect(await server.take(data, 2)).toMatchObject([{ flags: 0 }, { flags: endStream }]);
    await sending;
  });

  test("ends when the connection closes", async () => {
    server.send(settings);
    const stream = server.connection.request({});
    const sending = stream.write(Buffer.alloc(90_000), true);
    server.end();
    await sending;
    await expect(stream.read()).rejects.toThrow(Http2Error);
  });
});

test.each([
  ["begins with something else", [[ping, { payload: Buffer.alloc(8) }]], 1],
  ["answers what nobody asked", [[settings], [data, { streamId: 1 }]], 1],
  ["pushes", [[settings], [frameTypes.pushPromise, { streamId: 1 }]], 1],
  ["leaves headers unfinished", [[settings], [headers, { streamId: 1 }], [ping]], 1],
  ["sends too short a frame", [[settings], [windowUpdate]], 6],
  ["opens a window by nothing", [[settings], [windowUpdate, { payload: numbers(0) }]], 1],
  ["opens too large a window", [[settings], [windowUpdate, { payload: numbers(2 ** 31 - 1) }]], 3],
  ["opens too large a window for each call", [[settings, { payload: setting(4, 2 ** 31) }]], 3],
  ["sends headers that are none", [[settings], [headers, { payload: Buffer.of(0x80) }]], 9],
] as const)("a server that %s gets a connection error", async (_, frames, code) => {
  if (code === 9) server.connection.request({});
  for (const [type, options = {}] of frames) {
    server.send(type, { ...options, ...(code === 9 && { streamId: 1, flags: endHeaders }) });
  }
  expect(await server.take(goAway)).toMatchObject([{ payload: numbers(0, code) }]);
});
