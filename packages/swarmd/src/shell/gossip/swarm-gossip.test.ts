import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import { getCodec } from "@swarmkit/proto";
import { afterEach, expect, test, vi } from "vitest";
import { createPrng } from "../../core/lib/prng.ts";
import { systemClock as clock } from "../base/clock.ts";
import { silentLogger } from "../base/log.ts";
import { gossipPort } from "./gossip-sockets.ts";
import { seal, sealStream } from "./seal.ts";
import { SwarmGossip } from "./swarm-gossip.ts";

const network = "n1";
const [first, second, third] = ["127.0.46.1", "127.0.46.2", "127.0.46.3"];
const key = { subsystem: "networking:gossip", key: new Uint8Array(16).fill(7), lamportTime: "1" };
const otherKey = { ...key, key: new Uint8Array(16).fill(8) };

const members: SwarmGossip[] = [];

afterEach(() => {
  for (const member of members.splice(0)) member.close();
});

/** A node that knows the first as a manager, and has an entry in the network. */
function start(host: string, networkBootstrapKeys = [key]): SwarmGossip {
  const member = new SwarmGossip({ host, clock, log: silentLogger });
  members.push(member);
  const opened = (): void => {
    member.act(({ networks }, now) => {
      networks.join(network, now);
      networks.write(network, { table: "overlay_peer_table", key: host }, Uint8Array.of(1));
    });
  };
  member.listen({ opened, met: () => undefined, changed: () => undefined });
  member.hear(
    getCodec("SessionMessage").create({
      networkBootstrapKeys,
      managers: [{ peer: { addr: `${first}:4242` } }],
      node: { id: host, status: { addr: host } },
    }),
  );
  member.join();
  return member;
}

function see(member: SwarmGossip): readonly string[] {
  const entries = member.act(({ networks }) => networks.entriesOf(network)) ?? [];
  return entries.map((entry) => entry.key).sort();
}

async function untilSeen(member: SwarmGossip, wanted: readonly string[]): Promise<void> {
  await vi.waitFor(() => expect(see(member)).toEqual(wanted), { timeout: 20_000, interval: 50 });
}

test("nodes discover each other through a manager, and receive each other's entries", async () => {
  const [one, two] = [start(first), start(second)];
  await untilSeen(one, [first, second]);
  await untilSeen(two, [first, second]);
});

test("a peer without any of the swarm's keys is ignored", async () => {
  const [one, two, stranger] = [start(first), start(second), start(third, [otherKey])];
  await untilSeen(one, [first, second]);
  await untilSeen(two, [first, second]);
  expect(see(stranger)).toEqual([third]);
});

test("arbitrary bytes from any sender change nothing", async () => {
  const [one, two] = [start(first), start(second)];
  await untilSeen(one, [first, second]);
  const socket = createSocket("udp4");
  const prng = createPrng(1);
  const drawn = [0, 1, 28, 29, 30, 300, 1400].map((length) =>
    Uint8Array.from({ length }, () => prng() * 256),
  );
  const pingOfNobody = Uint8Array.of(0, 0x80);
  for (const bytes of [...drawn, pingOfNobody]) {
    for (const packet of [bytes, seal(bytes, key.key)]) socket.send(packet, gossipPort, first);
    for (const message of [bytes, sealStream(bytes, key.key)]) {
      const caller = connect(gossipPort, first).on("error", () => undefined);
      // A connection does not close before its answer is read.
      caller.end(message).resume();
      await once(caller, "close");
    }
  }
  socket.close();
  await untilSeen(two, [first, second]);
  expect(see(one)).toEqual([first, second]);
});
