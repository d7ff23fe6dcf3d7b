import { once } from "node:events";
import { connect as connectHttp2, type OutgoingHttpHeaders } from "node:http2";
import { type AddressInfo, connect, createServer, type Server as NetServer } from "node:net";
import { Server } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { silentLogger } from "../../base/log.ts";
import { createInjector } from "./injector.ts";
import { quietMs } from "./quiet-pings.ts";

/** The client's first bytes, and an empty SETTINGS frame. */
const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0", "latin1");
/** Reads as ":method POST, :scheme http, :path /, :authority a" (RFC 7541 §6). */
const requestHeaders = Buffer.from("\x83\x86\x84\x41\x01a", "latin1");
/** "content-type: application/grpc", without indexing. */
const grpcType = Buffer.concat([
  Buffer.from("\x0f\x10\x10", "latin1"),
  Buffer.from("application/grpc"),
]);

let grpc: Server;
let server: NetServer;
let port: number;

beforeEach(async () => {
  grpc = new Server({ "grpc.enable_channelz": 0 });
  const inject = createInjector(grpc, silentLogger);
  server = createServer((socket) => {
    socket.on("error", () => {});
    // As on the control socket: what was read to look at goes back, and is then parsed in one go.
    socket.once("readable", () => {
      socket.unshift(socket.read(1));
      inject(socket);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  port = (server.address() as AddressInfo).port;
});

afterEach(() => {
  vi.useRealTimers();
  grpc.forceShutdown();
  server.close();
});

test.each([
  ["a method that is not there", Buffer.concat([requestHeaders, grpcType])],
  ["something that is not gRPC", requestHeaders],
])("a client that cancels %s in the same packet causes no error", async (_what, headers) => {
  const socket = connect(port, "127.0.0.1");
  const streams = Array.from({ length: 50 }, (_, index) => 2 * index + 1);
  const calls = streams.flatMap((id) => [
    frame({ type: 1, flags: 0x4, id }, headers),
    frame({ type: 3, flags: 0, id }, Buffer.from([0, 0, 0, 8])),
  ]);
  socket.write(Buffer.concat([preface, ...calls]));
  socket.on("error", () => {}).resume();
  expect(await answerOf({ ":path": "/a.B/C" })).toBe("12");
  socket.destroy();
});

test("a client whose first byte is no HTTP/2 causes no error", async () => {
  const socket = connect(port, "127.0.0.1");
  socket.on("error", () => {}).resume();
  socket.write("GET / HTTP/1.1\r\n\r\n");
  await once(socket, "close");
  expect(await answerOf({ ":path": "/a.B/C" })).toBe("12");
});

/** The gRPC status with which a call of a stranger's is answered. */
async function answerOf(headers: OutgoingHttpHeaders): Promise<unknown> {
  const session = connectHttp2(`http://127.0.0.1:${port}`);
  const request = session.request({
    ":method": "POST",
    "content-type": "application/grpc",
    ...headers,
  });
  request.resume().end();
  const [response] = await once(request, "response");
  session.destroy();
  return response["grpc-status"];
}

function frame(
  { type, flags, id }: { readonly type: number; readonly flags: number; readonly id: number },
  payload: Buffer,
): Buffer {
  const header = Buffer.alloc(9);
  header.writeUIntBE(payload.length, 0, 3);
  header.writeUInt8(type, 3);
  header.writeUInt8(flags, 4);
  header.writeUInt32BE(id, 5);
  return Buffer.concat([header, payload]);
}

test("an idle client is pinged, and an active one is not", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const silent = connectHttp2(`http://127.0.0.1:${port}`);
  const speaking = connectHttp2(`http://127.0.0.1:${port}`);
  const pinged: string[] = [];
  silent.on("ping", () => pinged.push("silent"));
  speaking.on("ping", () => pinged.push("speaking"));
  // The answer comes behind all that the server has sent before.
  const speak = (session: typeof silent) => new Promise((resolve) => session.ping(resolve));
  await Promise.all([once(silent, "connect"), once(speaking, "connect")]);
  // The second comes behind the answer to the server's settings.
  await speak(silent);
  await speak(silent);
  for (let look = 1; look <= 2; look += 1) {
    await speak(speaking);
    vi.advanceTimersByTime(quietMs);
  }
  await Promise.all([speak(silent), speak(speaking)]);
  expect(pinged).toEqual(["silent"]);
  speaking.destroy();
  // Having answered, it stays, and is asked again.
  await speak(silent);
  vi.advanceTimersByTime(2 * quietMs);
  await speak(silent);
  expect(pinged).toEqual(["silent", "silent"]);
  silent.destroy();
});

test("a caller that does not answer a ping loses its connection", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const socket = connect(port, "127.0.0.1");
  socket.write(preface);
  await once(socket, "data");
  const closed = once(socket.resume(), "close");
  vi.advanceTimersByTime(3 * quietMs);
  expect(await closed).toEqual([false]);
});
