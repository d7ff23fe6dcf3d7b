import { expect, test } from "vitest";
import { readNetworkMessages, writeNetworkMessage } from "./envelope.ts";
import { NetworkDb } from "./network-db.ts";
import { leftPeersMax, Peers } from "./peers.ts";
import { messageTypes, readPacket, writeMessage } from "./wire/member-messages.ts";
import { packRecord } from "./wire/message-pack.ts";
import { readStream, writeStream } from "./wire/stream-messages.ts";

const host = Uint8Array.of(10, 0, 0, 1);
const createDb = (): NetworkDb =>
  new NetworkDb({ own: "a", broadcast: () => undefined, changed: () => undefined });

/** Writes each byte as a 9-bit literal, which is valid LZW for a short message. */
function compress(plain: Uint8Array): Uint8Array {
  const bits = [...plain, 257].reduceRight((all, code) => (all << 9n) | BigInt(code), 0n);
  const Buf = Uint8Array.from({ length: 2 * plain.length }, (_, at) =>
    Number((bits >> BigInt(8 * at)) & 255n),
  );
  return Uint8Array.of(messageTypes.compressed, ...packRecord({ Algo: 0, Buf }));
}

test.for([0, 65_536])("a member with the port %d is rejected", (port) => {
  const member = { address: { host, port }, incarnation: 1, versions: new Uint8Array() };
  expect(() => readPacket(writeMessage({ ...member, kind: "alive", node: "b" }))).toThrow(
    "not a valid port",
  );
  const members = [{ ...member, name: "b", state: "alive" } as const];
  const states = writeStream({ kind: "states", isJoin: true, members, content: new Uint8Array() });
  expect(() => readStream(states)).toThrow("not a valid port");
});

test("a stream is decompressed only once", () => {
  const once = compress(writeStream({ kind: "ack", sequence: 1 }));
  expect(readStream(once)).toEqual({ kind: "ack", sequence: 1 });
  expect(() => readStream(compress(once))).toThrow(RangeError);
});

test("bulk syncs cannot be nested", () => {
  const db = createDb();
  const bulk = {
    time: 1,
    wantsAnswer: true,
    node: "b",
    networks: [],
    content: db.writeBulk([], true, 0),
  };
  expect(() => db.hear(writeNetworkMessage({ kind: "bulk", bulk }), 0)).toThrow(RangeError);
});

test("a network that was left is eventually no longer announced", () => {
  const db = createDb();
  db.join("old", 0);
  db.join("current", 0);
  db.leave("old", 0);
  db.forget(3_600_000);
  expect(readNetworkMessages(db.writeAttachments(false))).toMatchObject([
    { all: { attachments: [{ network: "current" }] } },
  ]);
});

test("an engine that keeps restarting leaves a bounded number of peers", () => {
  const peers = new Peers();
  for (let start = 0; start < leftPeersMax + 10; start += 1)
    peers.join(`b${start}`, { host, port: 7946 }, 0);
  peers.forget(0);
  expect(peers.size).toBe(leftPeersMax + 1);
});

test("a peer that has moved is contacted at its new address", () => {
  const peers = new Peers();
  peers.join("b", { host, port: 1 }, 0);
  peers.lose("b", "left", 0);
  peers.join("b", { host, port: 2 }, 0);
  expect(peers.addressOf("b")?.port).toBe(2);
});
