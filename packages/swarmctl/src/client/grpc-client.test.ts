import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { Http2Session, ServerHttp2Stream } from "node:http2";
import { createConnection, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { CliError } from "../base/errors.ts";
import { listenGrpc, listenHttp2, type TestServer } from "../testing/grpc-server.ts";
import type { ControlClient } from "./control-client.ts";
import { type ClientOptions, createGrpcClient } from "./grpc-client.ts";
import { RpcError } from "./rpc-error.ts";

let directory: string;
let socketPath: string;
let server: TestServer | undefined;
let client: ControlClient;
let interruption: AbortController;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "swarmctl-"));
  socketPath = join(directory, "swarmd.sock");
  interruption = new AbortController();
  connect({});
});

afterEach(async () => {
  client.close();
  await server?.close();
  server = undefined;
  rmSync(directory, { recursive: true });
});

function connect(options: Partial<ClientOptions>): void {
  const { signal } = interruption;
  client = createGrpcClient({ socketPath, timeoutMs: 10_000, signal, ...options });
}

async function failureOf(call: Promise<unknown>): Promise<CliError | RpcError> {
  const error = await call.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (error instanceof CliError || error instanceof RpcError) return error;
  throw new Error(`expected an error for users, got ${String(error)}`);
}

describe("a third-party gRPC server", () => {
  test("serves concurrent calls over one connection", async () => {
    server = await listenGrpc(socketPath, {
      GetNode: ({ nodeId }) => ({ node: { id: nodeId, description: { hostname: "höst" } } }),
      ListNodes: () => ({ nodes: [{ id: "a" }, { id: "b" }] }),
    });
    const [one, all] = await Promise.all([
      client.call("GetNode", { nodeId: "n1" }),
      client.call("ListNodes", {}),
    ]);
    expect(one.node?.description?.hostname).toBe("höst");
    expect(all.nodes.map(({ id }) => id)).toEqual(["a", "b"]);
    expect(server.connections()).toBe(1);
  });

  test("returns a large list", async () => {
    const ids = Array.from({ length: 30_000 }, (_, index) => `node-${index}-${"x".repeat(100)}`);
    server = await listenGrpc(socketPath, {
      ListNodes: () => ({ nodes: ids.map((id) => ({ id })) }),
    });
    const { nodes } = await client.call("ListNodes", {});
    expect(nodes.map(({ id }) => id)).toEqual(ids);
  });

  test.each([
    ["NOT_FOUND", "node x not found"],
    ["UNKNOWN", "update out of sequence"],
    ["INVALID_ARGUMENT", "name „größe“ is not valid: 100 % wrong\nin two lines"],
    ["UNIMPLEMENTED", ""],
  ] as const)("fails with %s, and its message reaches the client", async (status, details) => {
    server = await listenGrpc(socketPath, {
      GetNode: () => {
        throw new RpcError(status, details);
      },
    });
    const error = await failureOf(client.call("GetNode", { nodeId: "x" }));
    expect(error).toMatchObject({ name: "RpcError", status, message: details });
  });

  test("does not implement a method", async () => {
    server = await listenGrpc(socketPath, {});
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error).toMatchObject({ name: "RpcError", status: "UNIMPLEMENTED" });
  });

  test.each([false, true])(
    "accepts only TLS, as SwarmKit's does (SSH: %s)",
    async (isThroughSsh) => {
      connect({ isThroughSsh });
      server = await listenGrpc(socketPath, { ListNodes: () => ({ nodes: [{ id: "a" }] }) }, "tls");
      const { nodes } = await client.call("ListNodes", {});
      expect(nodes.map(({ id }) => id)).toEqual(["a"]);
    },
  );
});

test.each([
  ["hears of us while it answers through ssh", true],
  ["is left in peace otherwise", false],
])("a server %s", async (_what, isThroughSsh) => {
  connect({ isThroughSsh });
  let pings = 0;
  server = await listenHttp2(socketPath, (stream) => {
    stream.session?.on("ping", () => {
      pings += 1;
      if (pings === 3) end();
    });
    const end = () => stream.respond({ ":status": 200, "grpc-status": "5" }, { endStream: true });
    if (!isThroughSsh) setTimeout(end, 50);
  });
  const error = await failureOf(client.call("ListNodes", {}));
  expect(error).toMatchObject({ status: "NOT_FOUND" });
  expect(pings > 0).toBe(isThroughSsh);
});

test.each([
  ["ListNodes", true],
  ["RemoveNode", false],
] as const)("through ssh, %s is sent before the server has spoken: %s", async (name, isEarly) => {
  connect({ isThroughSsh: true });
  const silent = createServer().listen(socketPath);
  const failure = failureOf(client.call(name, {}));
  const [socket] = (await once(silent, "connection")) as [Socket];
  // The first ping follows whatever the client sends at once.
  const ping = Buffer.from([0, 0, 8, 6, 0, 0, 0, 0, 0]);
  let received = Buffer.alloc(0);
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    received = Buffer.concat([received, chunk]);
    if (received.includes(ping)) break;
  }
  interruption.abort();
  expect(await failure).toMatchObject({ kind: "interrupted" });
  expect(received.includes(`Control/${name}`)).toBe(isEarly);
  socket.destroy();
  silent.close();
});

describe("a server that misbehaves", () => {
  test("sends an oversized message: the call fails before it is read", async () => {
    connect({ replyBytesMax: 1000 });
    server = await listenHttp2(socketPath, (stream) => {
      stream.respond({ ":status": 200, "content-type": "application/grpc" });
      stream.write(Buffer.from([0, 0, 0, 0x03, 0xe9]));
    });
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error).toMatchObject({ status: "RESOURCE_EXHAUSTED" });
    expect(error.message).toContain("1001 bytes");
  });

  test("sends a truncated message", async () => {
    server = await listenHttp2(socketPath, (stream) => {
      stream.respond({ ":status": 200 }, { waitForTrailers: true });
      stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
      stream.end(Buffer.from([0, 0, 0, 0, 9, 1, 2]));
    });
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error).toMatchObject({
      status: "INTERNAL",
      message: "the response is not exactly one complete message",
    });
  });

  test("sends a message that cannot be decoded", async () => {
    server = await listenHttp2(socketPath, (stream) => {
      stream.respond({ ":status": 200 }, { waitForTrailers: true });
      stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
      stream.end(Buffer.from([0, 0, 0, 0, 2, 0x0a, 0x7f]));
    });
    await expect(client.call("ListNodes", {})).rejects.toThrow(/ListNodesResponse/);
  });

  test("disconnects during a call", async () => {
    server = await listenHttp2(socketPath, (stream) => stream.session?.destroy());
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error).toMatchObject({ kind: "unavailable" });
    expect(error.message).toMatch(/^lost the connection to swarmd: /);
  });

  test("comes back after the connection was lost", async () => {
    server = await listenHttp2(socketPath, (stream) => stream.session?.destroy());
    await failureOf(client.call("ListNodes", {}));
    await server.close();
    expect((await failureOf(client.call("ListNodes", {}))).message).toMatch(/^cannot reach swarmd/);
    server = await listenGrpc(socketPath, { ListNodes: () => ({ nodes: [{ id: "a" }] }) });
    expect(await client.call("ListNodes", {})).toMatchObject({ nodes: [{ id: "a" }] });
  });

  test("disconnects in the middle of its response", async () => {
    server = await listenHttp2(socketPath, (stream) => {
      stream.respond({ ":status": 200 });
      stream.write(Buffer.from([0, 0, 0, 0, 9, 1, 2]), () => stream.session?.destroy());
    });
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error.message).toMatch(/^lost the connection to swarmd: /);
  });

  test("is a web server", async () => {
    server = await listenHttp2(socketPath, (stream) => {
      stream.respond({ ":status": 404 });
      stream.end("no such page");
    });
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error.message).toContain("HTTP status 404");
  });

  test("speaks neither HTTP/2 nor TLS", async () => {
    const sockets: Socket[] = [];
    const other = createServer((socket) => {
      sockets.push(socket);
      socket.on("error", () => undefined);
      socket.resume().end("SSH-2.0-something\r\n");
    });
    await new Promise<void>((resolve) => other.listen(socketPath, resolve));
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error.message).toContain("another program owns the socket");
    expect(sockets.length).toBe(2);
    await new Promise((resolve) => other.close(resolve));
  });
});

describe("a slow server", () => {
  test("does not respond before the deadline", async () => {
    connect({ timeoutMs: 50 });
    server = await listenHttp2(socketPath, (stream) => stream.on("error", () => undefined));
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error).toMatchObject({ kind: "timeout" });
    expect(error.message).toContain("timed out after 0.05 s");
  });

  test("accepts the connection and never responds", async () => {
    connect({ timeoutMs: 50 });
    const sockets: Socket[] = [];
    const silent = createServer((socket) => sockets.push(socket));
    await new Promise<void>((resolve) => silent.listen(socketPath, resolve));
    const message = expect.stringContaining("may still be starting, so check its log");
    expect(await failureOf(client.call("ListNodes", {}))).toMatchObject({
      kind: "timeout",
      message,
    });
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => silent.close(resolve));
  });

  test("receives the remaining timeout", async () => {
    let timeout: string | undefined;
    server = await listenHttp2(socketPath, (stream, headers) => {
      timeout = String(headers["grpc-timeout"]);
      stream.respond(
        { ":status": 200, "grpc-status": "5", "grpc-message": "gone" },
        { endStream: true },
      );
    });
    expect(await failureOf(client.call("ListNodes", {}))).toMatchObject({ status: "NOT_FOUND" });
    expect(timeout).toBe("10000m");
  });

  test("is interrupted by the user", async () => {
    server = await listenHttp2(socketPath, (stream) => {
      stream.on("error", () => undefined);
      interruption.abort();
    });
    expect(await failureOf(client.call("ListNodes", {}))).toMatchObject({ kind: "interrupted" });
  });
});

describe("no server", () => {
  test("the error for a missing socket has its path and a remedy", async () => {
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error).toMatchObject({ kind: "unavailable" });
    expect(error.message).toBe(
      `cannot reach swarmd at ${socketPath}: the socket does not exist; ` +
        "start swarmd, specify its socket with --socket or $SWARM_SOCKET, or use --host ssh://MANAGER for a remote swarm",
    );
  });

  test("a stale socket has a distinct error", async () => {
    writeFileSync(socketPath, "");
    const error = await failureOf(client.call("ListNodes", {}));
    expect(error.message).toBe(
      `cannot reach swarmd at ${socketPath}: nothing is listening on the socket; ` +
        "start swarmd, then try again",
    );
  });

  test("a socket without permission has a distinct error", async () => {
    server = await listenGrpc(socketPath, {});
    chmodSync(socketPath, 0o000);
    // Root may open everything, so it becomes nobody for a moment.
    if (process.getuid?.() === 0) process.seteuid?.(65_534);
    const error = await failureOf(client.call("ListNodes", {}));
    if (process.getuid?.() === 0) process.seteuid?.(0);
    expect(error).toMatchObject({ kind: "unavailable", background: "EACCES" });
    expect(error.message).toBe(
      `cannot reach swarmd at ${socketPath}: permission denied; ` +
        "use sudo, or give your group root-equivalent access with 'sudo swarmctl up --local --setting control-socket-group=GROUP'",
    );
  });
});

test("a watch survives silence while pings are answered, and replaces a dead connection", async () => {
  const opened = Promise.withResolvers<ServerHttp2Stream>();
  server = await listenHttp2(socketPath, (stream, headers) => {
    if (headers[":path"]?.endsWith("/Watch")) opened.resolve(stream);
    else stream.respond({ ":status": 200, "grpc-status": "5" }, { endStream: true });
  });
  let socket: Socket | undefined;
  const dial = async (): Promise<Socket> => {
    socket = createConnection(socketPath);
    return socket;
  };
  connect({ dial, keepaliveIntervalMs: 20 });
  const failure = failureOf(client.watch({})[Symbol.asyncIterator]().next());
  const { session } = await opened.promise;
  for (let pings = 0; pings < 5; pings += 1) await once(session as Http2Session, "ping");
  socket?.pause();
  expect(await failure).toMatchObject({ kind: "unavailable" });
  expect(await failureOf(client.call("GetNode", {}))).toMatchObject({ status: "NOT_FOUND" });
  expect(server.connections()).toBe(2);
});
