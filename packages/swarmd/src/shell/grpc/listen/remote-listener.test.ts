import { createPublicKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:http2";
import { type AddressInfo, createConnection, createServer } from "node:net";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { type handleClientStreamingCall, Server } from "@grpc/grpc-js";
import { encodeFrame, services } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../../base/log.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import {
  type Authority,
  createPrivateKey,
  createRootAuthority,
  crossSign,
  issueLeaf,
} from "../../tls/x509.ts";
import { addService } from "../server/service.ts";
import { RemoteListener } from "./remote-listener.ts";

let grpc: Server;
let authority: Authority;
let identity: ServerIdentity;
let listener: RemoteListener;
beforeEach(() => {
  grpc = new Server();
  authority = createRootAuthority(Date.now());
  identity = aNode("swarm-manager", authority);
  listener = new RemoteListener(grpc, identity, silentLogger);
});
afterEach(() => {
  listener.close();
  grpc.forceShutdown();
});

test("a call that arrives before the manager serves is answered once it does", async () => {
  const port = await listener.listen("127.0.0.1", 0);
  const socket = connectTls({
    host: "127.0.0.1",
    port,
    ca: identity.rootPem,
    servername: "swarm-ca",
    ALPNProtocols: ["h2"],
  });
  const session = connect("https://swarm-ca", { createConnection: () => socket });
  const request = session.request({
    ":method": "POST",
    ":path": services.CA.GetRootCACertificate.path,
    "content-type": "application/grpc",
    te: "trailers",
  });
  request.end(Buffer.alloc(5));
  await once(socket, "secureConnect");
  const address = `127.0.0.1:${socket.localPort}`;
  while (listener.peerOf(address) === undefined) await new Promise(setImmediate);

  const certificate = Buffer.from(identity.rootPem);
  addCa(certificate);
  listener.serve();

  const chunks: Buffer[] = [];
  request.on("data", (chunk: Buffer) => chunks.push(chunk));
  const [trailers] = await once(request, "trailers");
  expect(trailers["grpc-status"]).toBe("0");
  expect(Buffer.concat(chunks).includes(certificate)).toBe(true);
  session.destroy();
});

test("a connection whose handshake completes after the listener closed is not served", async () => {
  const port = await listener.listen("127.0.0.1", 0);
  listener.serve();
  // By TLS 1.3 the caller is done a message before the listener.
  const socket = dial({ port, minVersion: "TLSv1.3" });
  socket.once("secureConnect", () => listener.close());
  const outcome = await new Promise((resolve) => {
    socket.once("data", () => resolve("served"));
    socket.on("error", () => resolve("ended"));
    socket.once("close", () => resolve("ended"));
  });
  socket.destroy();
  expect(outcome).toBe("ended");
});

test.each(["TLSv1.2", "TLSv1.3"] as const)("no %s session is resumed", async (version) => {
  const port = await listener.listen("127.0.0.1", 0);
  const first = dial({ port, minVersion: version, maxVersion: version });
  let session: Buffer | undefined;
  first.on("session", (ticket: Buffer) => {
    session = ticket;
  });
  await once(first, "secureConnect");
  await admitted(first);
  // TLS 1.3 tells of sessions after the handshake, with the first bytes from the server.
  listener.serve();
  first.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  await once(first, "data");
  first.destroy();
  const second = dial({ port, session: session ?? first.getSession() });
  await once(second, "secureConnect");
  expect(second.isSessionReused()).toBe(false);
  second.destroy();
});

test("a client without ALPN, like dockerd after a renewal, is served over HTTP/2", async () => {
  const port = await listener.listen("127.0.0.1", 0);
  listener.serve();
  const { certificatePem: cert, keyPem: key } = identity;
  const socket = dial({ port, cert, key, ALPNProtocols: [] });
  const emptySettings = Buffer.from("000000040000000000", "hex");
  socket.write(Buffer.concat([Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), emptySettings]));
  const [answer] = await once(socket, "data");
  const settingsFrame = 4;
  expect(answer[3]).toBe(settingsFrame);
  socket.destroy();
});

test("a second connection from the same address and port is rejected, not misidentified", async () => {
  const port = await listener.listen("0.0.0.0", 0);
  const from = { port, localAddress: "127.0.0.1", localPort: await freePort() };
  const first = dial({ ...from, host: "127.0.0.1" });
  await once(first, "secureConnect");
  const address = await admitted(first);
  const { certificatePem: cert, keyPem: key } = identity;
  const second = dial({ ...from, host: "127.0.0.2", cert, key });
  await once(second, "close");
  expect(listener.peerOf(address)).toEqual({ kind: "anonymous", address });
  first.destroy();
});

test("a new identity is presented to new connections, and existing ones stay open", async () => {
  const port = await listener.listen("127.0.0.1", 0);
  const before = dial({ port });
  await once(before, "secureConnect");
  await admitted(before);
  const next = aManager();
  listener.setIdentity(next);
  const after = dial({ port, ca: next.rootPem });
  await once(after, "secureConnect");
  expect(after.authorized).toBe(true);
  // Members are judged by the new root as well.
  const { certificatePem: cert, keyPem: key } = next;
  const member = dial({ port, ca: next.rootPem, cert, key });
  await once(member, "secureConnect");
  expect(listener.peerOf(await admitted(member))).toMatchObject({ kind: "node" });
  expect(before.destroyed).toBe(false);
  for (const socket of [before, after, member]) socket.destroy();
});

test("a connection closes when its certificate expires or it goes idle", async () => {
  const port = await listener.listen("127.0.0.1", 0);
  const { certificatePem: cert, keyPem: key } = identity;
  const member = dial({ port, cert, key }).resume();
  const anonymous = dial({ port });
  await Promise.all([once(member, "secureConnect"), once(anonymous, "secureConnect")]);
  const address = await admitted(member);
  await admitted(anonymous);
  const expiresMs = Date.parse(new X509Certificate(cert).validTo);
  listener.sweep(expiresMs);
  await once(member, "close");
  expect(listener.peerOf(address)).toBeUndefined();
  expect(anonymous.destroyed).toBe(false);
  // It has not said a word since then.
  listener.sweep(expiresMs);
  await once(anonymous.resume(), "close");
});

test("a worker's oldest connection is evicted at the limit, and managers have a higher limit", async () => {
  const port = await listener.listen("127.0.0.1", 0);
  const closed: string[] = [];
  for (const [role, count] of Object.entries({ "swarm-manager": 17, "swarm-worker": 17 })) {
    const { certificatePem: cert, keyPem: key } = aNode(role, authority);
    for (let number = 1; number <= count; number += 1) {
      const socket = dial({ port, cert, key }).resume();
      socket.once("close", () => closed.push(`${role} ${number}`));
      await once(socket, "secureConnect");
      await admitted(socket);
    }
  }
  while (closed.length === 0) await new Promise(setImmediate);
  expect(closed).toEqual(["swarm-worker 1"]);
});

test("a new root CA closes and rejects connections whose certificates it does not trust", async () => {
  const [old, next] = [createRootAuthority(Date.now()), createRootAuthority(Date.now())];
  const vouched = crossSign(old, next.certificatePem);
  const late = aNode("swarm-worker", old);
  const rotated = aNode("swarm-worker", next);
  listener.setIdentity(aNode("swarm-manager", old));
  const port = await listener.listen("127.0.0.1", 0);
  listener.serve();
  const open = async ({ certificatePem, keyPem: key }: ServerIdentity, intermediatePem = "") => {
    const cert = certificatePem + intermediatePem;
    const socket = dial({ port, cert, key, rejectUnauthorized: false }).resume();
    await once(socket, "secureConnect");
    return socket;
  };
  const lateSocket = await open(late);
  const rotatedSocket = await open(rotated, vouched);
  const address = await admitted(rotatedSocket);
  await admitted(lateSocket);

  const closed = once(lateSocket, "close");
  listener.setIdentity(aNode("swarm-manager", next));
  await closed;
  await once(await open(late), "close");
  expect(listener.peerOf(address)).toBeDefined();
  expect(rotatedSocket.closed).toBe(false);
  rotatedSocket.destroy();
});

test("clients that disappear during a call leak no connection", async () => {
  addCa(Buffer.from(identity.rootPem));
  const port = await listener.listen("127.0.0.1", 0);
  listener.serve();
  const addresses: string[] = [];
  for (let count = 0; count < 20; count += 1) {
    const socket = dial({ port });
    const session = connect("https://swarm-ca", { createConnection: () => socket });
    session.on("error", () => {});
    await once(session, "remoteSettings");
    addresses.push(`127.0.0.1:${socket.localPort}`);
    const headers = { ":method": "POST", ":path": services.CA.GetRootCACertificate.path };
    for (const _ of [1, 2, 3]) {
      const request = session.request({ ...headers, "content-type": "application/grpc" });
      request.on("error", () => {}).write(Buffer.alloc(100_000));
    }
    await new Promise(setImmediate);
    session.destroy();
    socket.destroy();
  }
  // What came before the first sweep does not count as silence.
  listener.sweep(Date.now());
  listener.sweep(Date.now());
  while (addresses.some((address) => listener.peerOf(address))) await new Promise(setImmediate);
});

/** A port that nobody uses; one that the kernel chose for a connection could not be shared. */
async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

test.each([
  ["swarm-manager", services.RaftLink.Link.path, true],
  ["swarm-manager", services.Raft.StreamRaftMessage.path, true],
  ["swarm-manager", services.LogBroker.PublishLogs.path, false],
  ["swarm-worker", services.RaftLink.Link.path, false],
  ["swarm-worker", services.EngineExchanges.AnswerExchange.path, true],
])(
  "a %s that sends a lot to %s gets a larger flow control window: %s",
  async (role, path, isWider) => {
    const same = (bytes: Buffer): Buffer => bytes;
    const take: handleClientStreamingCall<Buffer, Buffer> = (call, answer) =>
      void call.resume().once("end", () => answer(null, Buffer.of()));
    grpc.register(path, take, same, same, "clientStream");
    const port = await listener.listen("127.0.0.1", 0);
    listener.serve();
    const { certificatePem: cert, keyPem: key } = aNode(role, authority);
    const socket = dial({ port, cert, key });
    const session = connect("https://swarm-ca", { createConnection: () => socket });
    const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
    const request = session.request(headers).end(encodeFrame(new Uint8Array(2_000_000)));
    await once(request.resume(), "close");
    const windows = [session.remoteSettings.initialWindowSize, session.state.remoteWindowSize];
    expect(windows.map((bytes = 0) => bytes > 65_535)).toEqual([isWider, isWider]);
    session.destroy();
  },
);

function dial(options: ConnectionOptions): TLSSocket {
  const socket = connectTls({
    host: "127.0.0.1",
    ca: identity.rootPem,
    servername: "swarm-ca",
    ALPNProtocols: ["h2"],
    ...options,
  });
  return socket.on("error", () => {});
}

/** Resolves with the address by which the listener knows a connection. */
async function admitted(socket: TLSSocket): Promise<string> {
  const address = `127.0.0.1:${socket.localPort}`;
  while (listener.peerOf(address) === undefined) await new Promise(setImmediate);
  return address;
}

function addCa(certificate: Buffer): void {
  const context = { organization: "cluster1", nodeId: "manager1", isBlacklisted: () => false };
  const gate = { context, peerOf: (address: string) => listener.peerOf(address) };
  const handlers = { GetRootCACertificate: () => ({ certificate }) };
  addService(grpc, "CA", handlers, { gate, log: silentLogger });
}

/** Of a swarm of its own, if nothing else is said. */
function aManager(): ServerIdentity {
  return aNode("swarm-manager", createRootAuthority(Date.now()));
}

function aNode(role: string, authority: Authority): ServerIdentity {
  const key = createPrivateKey();
  const certificatePem = issueLeaf({
    authority,
    publicKey: createPublicKey(key),
    subject: { nodeId: "node1", role, organization: "cluster1" },
    nowMs: Date.now(),
    validityMs: 3_600_000,
  });
  const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
  return { certificatePem, keyPem, rootPem: authority.certificatePem };
}

test("a connection is closed when its handshake times out", async () => {
  const socket = createConnection(await listener.listen("127.0.0.1", 0), "127.0.0.1").resume();
  expect(await once(socket, "close")).toEqual([false]);
});
