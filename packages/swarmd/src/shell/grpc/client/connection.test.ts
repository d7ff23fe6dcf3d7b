// Whom a connection takes for a manager, and when it takes one for gone.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer as createHttp2Server } from "node:http2";
import { type AddressInfo, createServer as createPlainServer } from "node:net";
import { createServer } from "node:tls";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { SwarmAuthority } from "../../tls/testing/swarm-authority.ts";
import { Connection } from "./connection.ts";

const authority = new SwarmAuthority();

/** What HTTP/2 servers say first: an empty SETTINGS frame. */
const settingsFrame = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);

test.each([
  ["swarm-worker", "swarm-manager", false],
  ["swarm-worker", "swarm-ca", false],
  ["swarm-manager", "swarm-manager", true],
  ["swarm-manager", "swarm-ca", true],
] as const)("a %s that is dialed as %s is accepted: %s", async (role, serverName, isTrusted) => {
  const { certificatePem: cert, keyPem: key, rootPem } = authority.issue(role);
  const server = createServer({ cert, key, ALPNProtocols: ["h2"] }, (socket) => {
    socket.on("error", () => undefined).write(settingsFrame);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const trust = { kind: "swarm", serverName, rootPem } as const;
  const connection = new Connection(`127.0.0.1:${port}`, trust);
  const outcome = await connection.ready.then(
    () => "ready",
    (error: Error) => error.message,
  );
  expect(outcome).toEqual(isTrusted ? "ready" : expect.stringContaining(serverName));
  connection.close();
  server.close();
});

test("TCP keepalive probes an idle connection, which the server may have dropped", async () => {
  const server = createPlainServer((socket) => socket.on("error", () => undefined).resume());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const connection = new Connection(`127.0.0.1:${port}`, { kind: "unverified" });
  // The columns are the remote address, the state, the queues and the timer, where 02 means keepalive.
  const row = new RegExp(`:0*${port.toString(16)} 01 \\S+ 02:`, "i");
  await expect.poll(() => readFileSync("/proc/net/tcp", "utf8"), { timeout: 10_000 }).toMatch(row);
  connection.close();
  server.close();
});

test("flow control windows fit many calls per connection, and the requested size per call", async () => {
  const callWindowBytes = 100_000;
  const server = createHttp2Server().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const connection = new Connection(`127.0.0.1:${port}`, { kind: "local" }, { callWindowBytes });
  const [[session]] = await Promise.all([once(server, "session"), connection.ready]);
  // The answer to the first may have left before the window was told.
  for (const _ of [1, 2]) await new Promise((resolve) => session.ping(resolve));
  expect(session.state.remoteWindowSize).toBe(1024 * 1024);
  expect(session.remoteSettings.initialWindowSize).toBe(callWindowBytes);
  connection.close();
  server.close();
});

test("each connection of a node trusts the root that it is given", async () => {
  const { certificatePem: cert, keyPem: key, rootPem } = authority.issue("swarm-manager");
  const server = createServer({ cert, key, ALPNProtocols: ["h2"] }, (socket) => {
    socket.on("error", () => undefined).write(settingsFrame);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const identity = authority.issue("swarm-worker");
  const otherPem = new SwarmAuthority().issue("swarm-worker").rootPem;
  const trusted: boolean[] = [];
  for (const root of [rootPem, otherPem, rootPem]) {
    const trust = { kind: "swarm", serverName: "swarm-manager", rootPem: root, identity } as const;
    const connection = new Connection(`127.0.0.1:${port}`, trust);
    const [{ status }] = await Promise.allSettled([connection.ready]);
    trusted.push(status === "fulfilled");
    connection.close();
  }
  expect(trusted).toEqual([true, false, true]);
  server.close();
});

/** A server in a thread of its own, so that it answers while we are held up. */
const serverElsewhere = `
const server = require("node:http2").createServer().listen(0, "127.0.0.1", () => {
  require("node:worker_threads").parentPort.postMessage(server.address().port);
});`;

test("of connections with timed-out calls, only an unresponsive one is closed", async () => {
  const worker = new Worker(serverElsewhere, { eval: true });
  const [answeringPort] = await once(worker, "message");
  const silentServer = createPlainServer((socket) => {
    socket.on("error", () => undefined).write(settingsFrame);
  }).listen(0, "127.0.0.1");
  await once(silentServer, "listening");
  const { port: silentPort } = silentServer.address() as AddressInfo;
  const [answering, silent] = [answeringPort, silentPort].map(
    (port) => new Connection(`127.0.0.1:${port}`, { kind: "local" }),
  ) as [Connection, Connection];
  await Promise.all([answering.ready, silent.ready]);
  for (const connection of [answering, silent]) connection.suspect();
  // Both are asked; then this thread hears nothing until long after the answer was due.
  await new Promise(setImmediate);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2100);
  while (silent.lostReason === undefined) await new Promise(setImmediate);
  expect(silent.lostReason).toContain("the server is not responding");
  expect(answering.lostReason).toBeUndefined();
  for (const connection of [answering, silent]) connection.close();
  silentServer.close();
  await worker.terminate();
});

test("a retired connection that still has calls checks that the server is alive", async () => {
  const server = createHttp2Server().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const connection = new Connection(`127.0.0.1:${port}`, { kind: "local" });
  const [[session]] = await Promise.all([once(server, "session"), connection.ready]);
  server.on("stream", (stream) => stream.on("error", () => undefined));
  connection.call(
    "/a",
    { deadlineMs: Infinity, isStreaming: true },
    { onMessage: () => undefined, onEnd: () => undefined },
  );
  connection.retire();
  await once(session, "ping");
  expect(connection).toMatchObject({ hasRoom: false, lostReason: undefined });
  connection.close();
  server.close();
});
