import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { UdpRelay } from "./udp-relay.ts";

/** A task that answers each datagram with its sender's port. */
async function startTask(): Promise<number> {
  const socket: Socket = createSocket("udp4").bind(0, "127.0.0.1");
  await once(socket, "listening");
  socket.on("message", (message, { port }) => socket.send(`${message} by ${port}`, port));
  onTestFinished(() => void socket.close());
  return socket.address().port;
}

test("replies are routed back, and idle clients expire", async () => {
  const port = await startTask();
  const clock = new ManualClock();
  const relay = new UdpRelay(clock);
  onTestFinished(() => relay.close());
  const ask = (client: string): Promise<string> =>
    new Promise((resolve) => {
      const answer = (text: Buffer): void => resolve(text.toString());
      relay.take({ client, port, message: Buffer.from(client), answer });
    });
  const [first, second] = await Promise.all([ask("one"), ask("two")]);
  expect(first).toMatch(/^one by \d+$/);
  expect(second).toMatch(/^two by \d+$/);
  clock.advance(60_000);
  expect(await ask("one")).toBe(first);
  clock.advance(60_000);
  // The other one was silent for two minutes.
  expect(await ask("one")).toBe(first);
  expect(await ask("two")).not.toBe(second);
});
