import { once } from "node:events";
import { createServer } from "node:http2";
import { createServer as createSocketServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../manager/raft/testing/temp-dir.ts";
import type { NodeParts } from "./assemble-node.ts";
import { LeaseClient } from "./lease-client.ts";

test("failed and overlapping requests share a connection until the certificate changes", async () => {
  const { path, remove } = makeTempDir();
  const socketPath = `${path}/manager.sock`;
  const headers = {
    "content-type": "application/grpc",
    "grpc-status": "14",
    "grpc-message": "leaderless",
  };
  let connectionCount = 0;
  const server = createServer()
    .on("stream", (stream) => stream.resume().respond(headers, { endStream: true }))
    .on("session", () => {
      connectionCount += 1;
    });
  await once(server.listen(socketPath), "listening");
  const security = { identity: {} };
  const route = { renewalTargets: () => [{ kind: "local", socketPath }] };
  const client = new LeaseClient({ route, security } as unknown as NodeParts);
  onTestFinished(() => {
    client.disconnect();
    server.close();
    remove();
  });
  const fail = (): Promise<void> =>
    expect(client.renew({ sentAt: 0, taskIds: ["a"], releasedTaskIds: [] })).rejects.toThrow(
      "leaderless",
    );
  await Promise.all([fail(), fail()]);
  await fail();
  expect(connectionCount).toBe(1);
  security.identity = {};
  await fail();
  expect(connectionCount).toBe(2);
});

test.each([
  ["handshake", () => createSocketServer((socket) => socket.on("error", () => {}).resume())],
  ["response", () => createServer().on("stream", (stream) => stream.on("error", () => {}))],
])("a request that gets no %s drops its connection", async (_, create) => {
  const { path, remove } = makeTempDir();
  const socketPath = `${path}/manager.sock`;
  const server = create();
  await once(server.listen(socketPath), "listening");
  const route = { renewalTargets: () => [{ kind: "local", socketPath }] };
  const client = new LeaseClient(
    { route, security: { identity: {} } } as unknown as NodeParts,
    200,
  );
  onTestFinished(() => {
    client.disconnect();
    server.close();
    remove();
  });
  for (const sentAt of [0, 1]) {
    const closed = once(server, "connection").then(
      ([socket]) => new Promise((resolve) => socket.on("close", resolve)),
    );
    const renewal = client.renew({ sentAt, taskIds: ["a"], releasedTaskIds: [] });
    await expect(renewal).rejects.toThrow("deadline exceeded");
    await closed;
  }
});
