// The short way of calls that are answered once, held to what the library answers.
import { once } from "node:events";
import { type ClientHttp2Session, connect as connectHttp2, constants } from "node:http2";
import { type AddressInfo, createServer, type Server as NetServer } from "node:net";
import { Server, type ServerInterceptingCall } from "@grpc/grpc-js";
import { encodeFrame, getCodec, services } from "@swarmkit/proto";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Peer } from "../../../core/ca/authorize.ts";
import { silentLogger } from "../../base/log.ts";
import { RpcError } from "../rpc-error.ts";
import { createInjector } from "./injector.ts";
import { allowQuickCalls } from "./quick-call.ts";
import { addService } from "./service.ts";

const { path } = services.Dispatcher.Heartbeat;
const { path: slowPath } = services.Dispatcher.UpdateTaskStatus;
const request = getCodec("HeartbeatRequest").encode({ sessionId: "session-1" });
const worker: Peer = {
  kind: "node",
  address: "10.0.0.1:1",
  certificate: { nodeId: "worker1", organization: "cluster1", roles: ["swarm-worker"] },
};
const manager: Peer = {
  ...worker,
  certificate: { ...worker.certificate, nodeId: "manager2", roles: ["swarm-manager"] },
};

let grpc: Server;
let server: NetServer;
let session: ClientHttp2Session;
let peer: Peer | undefined;
/** Calls that the library has answered. */
let byLibrary: number;
/** Told of each call that a slow handler has begun. */
let begun: (signal: AbortSignal) => void;

/** How calls are answered: by the library, or the short way by a handler that does so at once or later. */
type Way = "library" | "at-once" | "later";

async function start(way: Way): Promise<void> {
  const count = (_: unknown, call: object): ServerInterceptingCall => {
    byLibrary += 1;
    return call as ServerInterceptingCall;
  };
  grpc = new Server({ "grpc.enable_channelz": 0, interceptors: [count] });
  if (way !== "library") allowQuickCalls(grpc);
  const context = { organization: "cluster1", nodeId: "manager1", isBlacklisted: () => false };
  const handlers = {
    Heartbeat: (
      { sessionId }: { sessionId: string },
      { caller }: { caller: { nodeId: string } },
    ) => {
      if (sessionId !== "session-1")
        throw new RpcError("not-found", `no session \u00e9: ${sessionId}`);
      return { period: { seconds: caller.nodeId === "worker1" ? 5 : 9, nanos: 0 } };
    },
    UpdateTaskStatus: (_: unknown, { signal }: { signal: AbortSignal }) => {
      begun(signal);
      return new Promise<never>(() => {});
    },
  };
  const gate = { context, peerOf: () => peer };
  const atOnce = way === "at-once" ? (["Heartbeat"] as const) : [];
  addService(grpc, "Dispatcher", handlers, { gate, log: silentLogger, atOnce });
  const inject = createInjector(grpc, silentLogger);
  server = createServer((socket) => inject(socket));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  session = connectHttp2(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

/** All that comes back for these bytes. */
async function call(
  message: Uint8Array,
  headers: Readonly<Record<string, string>> = {},
  before?: Uint8Array,
): Promise<readonly unknown[]> {
  const stream = session.request({
    ":method": "POST",
    ":path": path,
    "content-type": "application/grpc",
    ...headers,
  });
  const chunks: Buffer[] = [];
  const seen: unknown[] = [];
  const note = (kind: string) => (received: Record<string, unknown>) => {
    seen.push(kind, received[":status"], received["content-type"]);
    seen.push(received["grpc-status"], received["grpc-message"]);
  };
  stream.on("response", note("headers")).on("trailers", note("trailers"));
  stream.on("data", (chunk: Buffer) => chunks.push(chunk));
  if (before !== undefined) await new Promise((sent) => stream.write(before, sent));
  stream.end(message);
  await once(stream, "close");
  return [...seen, Buffer.concat(chunks).toString("hex")];
}

beforeEach(() => {
  peer = worker;
  byLibrary = 0;
});

function end(): void {
  session.destroy();
  grpc.forceShutdown();
  server.close();
}

afterEach(end);

describe("a call", () => {
  const unknown = getCodec("HeartbeatRequest").encode({ sessionId: "other" });
  const forwarded = {
    forwarded_cert: "true",
    forwarded_cert_cn: "worker1",
    forwarded_cert_org: "cluster1",
    forwarded_cert_ou: "swarm-worker",
    remote_addr: "10.0.0.7:7",
  };

  test.each([
    ["a session that lives", worker, encodeFrame(request), {}],
    ["a session that is unknown", worker, encodeFrame(unknown), {}],
    ["a worker behind a manager", manager, encodeFrame(request), forwarded],
    ["a worker that claims to be behind a manager", worker, encodeFrame(request), forwarded],
    ["a request that cannot be read", worker, encodeFrame(Buffer.from([0x0a, 0x7f])), {}],
    ["a stranger", { kind: "anonymous", address: "there" } as const, encodeFrame(request), {}],
  ])(
    "of %s gets the same response as from the gRPC library",
    async (_what, caller, message, headers) => {
      peer = caller;
      const answers: unknown[] = [];
      for (const way of ["library", "at-once", "later"] as const) {
        await start(way);
        answers.push(await call(message, headers));
        end();
      }
      expect(byLibrary).toBe(1);
      expect(answers).toEqual([answers[0], answers[0], answers[0]]);
    },
  );

  test("split into two parts falls back to the gRPC library intact", async () => {
    await start("later");
    const [first, second] = [encodeFrame(request).subarray(0, 7), encodeFrame(request).subarray(7)];
    expect(await call(second, {}, first)).toEqual(await call(encodeFrame(request)));
    expect(byLibrary).toBe(1);
  });

  test("that exceeds the server's size limit is rejected", async () => {
    await start("later");
    expect(await call(encodeFrame(Buffer.alloc(5 * 1024 * 1024)))).toContain("8");
  });

  test("without a request is refused", async () => {
    await start("later");
    expect(await call(Buffer.alloc(0))).toContain("12");
    expect(byLibrary).toBe(0);
  });

  test.each(["at-once", "later"] as const)("that is canceled causes no error, %s", async (way) => {
    await start(way);
    const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
    for (let count = 0; count < 50; count += 1) {
      const stream = session.request(headers).on("error", () => {});
      stream.write(encodeFrame(request));
      stream.close(constants.NGHTTP2_CANCEL);
    }
    expect(await call(encodeFrame(request))).toContain("0");
  });

  test("with an invalid timeout is rejected", async () => {
    await start("later");
    expect(await call(encodeFrame(request), { "grpc-timeout": "soon" })).toContain("13");
  });

  test("that is compressed falls back to the gRPC library", async () => {
    await start("later");
    await call(encodeFrame(request), { "grpc-encoding": "gzip" });
    expect(byLibrary).toBe(1);
  });
});

/** What tells the handler of the next slow call that nobody waits for it any more. */
function nextSlowCall(): Promise<AbortSignal> {
  return new Promise((done) => {
    begun = done;
  });
}

describe("a slow call", () => {
  test("is aborted when its client disconnects", async () => {
    await start("later");
    const signal = nextSlowCall();
    const headers = { ":method": "POST", ":path": slowPath, "content-type": "application/grpc" };
    const stream = session.request(headers).on("error", () => {});
    stream.end(encodeFrame(new Uint8Array()));
    const heard = await signal;
    expect(heard.aborted).toBe(false);
    stream.close(constants.NGHTTP2_CANCEL);
    await once(heard, "abort");
  });

  test("that exceeds its deadline gets the same status as from the gRPC library", async () => {
    const answers: unknown[] = [];
    for (const way of ["library", "later"] as const) {
      await start(way);
      const signal = nextSlowCall();
      const headers = { ":path": slowPath, "grpc-timeout": "20m" };
      answers.push(await call(encodeFrame(new Uint8Array()), headers));
      const heard = await signal;
      if (!heard.aborted) await once(heard, "abort");
      end();
    }
    expect(answers[0]).toContain("4");
    expect(answers[1]).toEqual(answers[0]);
  });
});
