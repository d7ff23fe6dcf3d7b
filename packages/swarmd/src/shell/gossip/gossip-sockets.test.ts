import { once } from "node:events";
import { connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { GossipSockets, gossipPort } from "./gossip-sockets.ts";
import { sealStream } from "./seal.ts";

const host = "127.0.47.1";
const key = new Uint8Array(16);

function open(): Promise<GossipSockets> {
  return GossipSockets.open({
    host,
    keys: () => ({ primary: key, all: [key] }),
    packet: () => undefined,
    stream: () => undefined,
  });
}

test.each([true, false])(
  "an exchange that never connects settles (hasAnswer: %s)",
  async (hasAnswer) => {
    const sockets = await open();
    const address = { host: Uint8Array.from(host.split("."), Number), port: gossipPort };
    const answer = sockets.exchange(Buffer.of(1), address, { hasAnswer });
    sockets.close();
    expect(await answer).toBeUndefined();
  },
);

test("incomplete messages count toward the memory limit", async () => {
  const sockets = await open();
  onTestFinished(() => sockets.close());
  const part = sealStream(Buffer.alloc(18 * 2 ** 20), key).subarray(0, 17 * 2 ** 20);
  const ends = [1, 2, 3, 4].map(() => {
    const client = connect(gossipPort, host).resume();
    client.write(part);
    // The idle timeout must not be what closes the connection.
    const trickle = setInterval(() => client.write("x"), 1000);
    onTestFinished(() => {
      clearInterval(trickle);
      client.destroy();
    });
    return once(client, "end");
  });
  await expect(Promise.race(ends)).resolves.toEqual([]);
});
