import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../base/log.ts";
import { TcpRelay } from "./tcp-relay.ts";

/** A task's program: what it gets on the port by IPv4. */
async function startTask(answer: (socket: Socket) => void): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, answer).listen(0, "127.0.0.1");
  await once(server, "listening");
  return portOf(server);
}

/** A caller by IPv6 whose connection the relay takes. */
async function datagram(port: number): Promise<Socket> {
  const relay = new TcpRelay(silentLogger);
  const server = createServer({ allowHalfOpen: true }, (client) => relay.take(client, port));
  server.listen(0, "::1");
  await once(server, "listening");
  const socket = connect({ port: portOf(server), host: "::1", allowHalfOpen: true });
  await once(socket, "connect");
  onTestFinished(() => {
    relay.close();
    server.close();
    socket.destroy();
  });
  return socket;
}

function portOf(server: Server): number {
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const broken = { code: "ECONNRESET" };

test("an IPv6 client gets the full response after it half-closes", async () => {
  const port = await startTask((socket) => {
    void buffer(socket.iterator({ destroyOnReturn: false })).then((heard) => socket.end(heard));
  });
  const said = Buffer.alloc(4 * 1024 * 1024, "all sorts of words ");
  const client = await datagram(port);
  client.end(said);
  expect((await buffer(client)).equals(said)).toBe(true);
});

test("a refused connection is reset", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const port = portOf(server);
  server.close();
  await once(server, "close");
  const [error] = await once(await datagram(port), "error");
  expect(error).toMatchObject(broken);
});

test("an abort on one side aborts the other", async () => {
  const { promise: accepted, resolve } = Promise.withResolvers<Socket>();
  const port = await startTask(resolve);
  const [client, task] = [await datagram(port), await accepted];
  const ended = once(task, "error");
  client.resetAndDestroy();
  expect((await ended)[0]).toMatchObject(broken);
});

test("IPv4 clients are rejected, because the relay would connect to itself", async () => {
  const relay = new TcpRelay(silentLogger);
  const port = portOf(await relay.listen(0));
  const [error] = await once(connect({ port, host: "127.0.0.1" }), "error");
  expect(error).toMatchObject(broken);
});

test("a port that another program listens on is not taken", async () => {
  const port = await startTask(() => undefined);
  await expect(new TcpRelay(silentLogger).listen(port)).rejects.toMatchObject({
    code: "EADDRINUSE",
  });
});
