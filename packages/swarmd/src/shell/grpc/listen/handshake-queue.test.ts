import { Socket } from "node:net";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, expect, test } from "vitest";
import { HandshakeQueue } from "./handshake-queue.ts";

const begun: Socket[] = [];
const queue = new HandshakeQueue((socket) => begun.push(socket));
afterEach(() => queue.close());

test("a burst of handshakes starts in order, a few per event loop tick", async () => {
  const sockets = Array.from({ length: 10 }, () => new Socket());
  for (const socket of sockets) queue.acceptor.emit("connection", socket);
  sockets[1]?.destroy();
  const counts: number[] = [];
  for (let turn = 1; turn <= 4; turn += 1) {
    await new Promise(setImmediate);
    counts.push(begun.length);
  }
  expect(counts).toEqual([3, 7, 9, 9]);
  expect(begun).toEqual(sockets.filter(({ destroyed }) => !destroyed));
});

test("a connection that has left the queue can be garbage collected", async () => {
  queue.acceptor.emit("connection", new Socket());
  await new Promise(setImmediate);
  const sockets = begun.splice(0).map((socket) => new WeakRef(socket));
  // A WeakRef keeps its target alive until the end of the turn.
  await new Promise(setImmediate);
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
  expect(sockets.map((socket) => socket.deref() === undefined).at(-1)).toBe(true);
});
