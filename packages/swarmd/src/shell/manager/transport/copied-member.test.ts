// Machines that are one manager: who is told so, and by what it is noticed.
import { afterEach, beforeEach, expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { type Clock, systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { issueIdentity, PeerServer } from "./testing/peer-server.ts";
import { Wire } from "./testing/wire.ts";
import { Transport } from "./transport.ts";

let peer: PeerServer;
let transport: Transport;
let active: PromiseWithResolvers<void>;
let copied: PromiseWithResolvers<string>;

beforeEach(async () => {
  active = Promise.withResolvers();
  copied = Promise.withResolvers();
  peer = new PeerServer("2");
  await peer.start();
});
afterEach(async () => {
  await transport.stop();
  peer.stop();
});

test("another process with a member's identity is a clone while the member still responds", async () => {
  connectTo("node2", peer.address);
  await active.promise;
  expect(await transport.findOriginal("node2", "first")).toBeUndefined();
  expect(await transport.findOriginal("node3", "second")).toBeUndefined();
  expect(await transport.findOriginal("node2", "second")).toBe(peer.address);
  peer.stop();
  expect(await transport.findOriginal("node2", "second")).toBeUndefined();
});

test("a new process is not a clone if the member's old connection is dead", async () => {
  const clock = new ManualClock();
  const wire = await Wire.to(peer.address);
  connectTo("node2", wire.address, clock);
  await active.promise;
  wire.freeze();
  const original = transport.findOriginal("node2", "second");
  clock.advance(4000);
  expect(await original).toBeUndefined();
  wire.close();
});

test("a different member at a member's address does not make that member a clone", async () => {
  connectTo("node3", peer.address);
  await active.promise;
  expect(await transport.findOriginal("node3", "second")).toBeUndefined();
});

test("a clone is notified, and its messages are dropped", async () => {
  const warnings: unknown[] = [];
  peer.log = { ...silentLogger, warn: (_message, fields) => warnings.push(fields) };
  peer.stop();
  await peer.start();
  peer.original = "10.0.0.1:4242";
  connectTo("node2", peer.address);
  transport.send([
    { type: "heartbeat", from: "1", to: "2", term: 5, commit: 1, context: new Uint8Array() },
  ]);
  expect(await copied.promise).toBe("the host at 10.0.0.1:4242 has the same manager identity");
  expect(peer.received).toEqual([]);
  expect(warnings).toEqual([{ node: "node1", address: "10.0.0.1:4242", copy: "127.0.0.1" }]);
});

function connectTo(nodeId: string, addr: string, clock: Clock = systemClock): void {
  const identity = issueIdentity("node1");
  transport = new Transport({
    raftId: "1",
    processId: "own",
    clock,
    log: silentLogger,
    identity: () => identity,
    guides: () => [],
    reportUnreachable: () => undefined,
    reportSnapshot: () => undefined,
    removed: () => undefined,
    copied: copied.resolve,
    activityChanged: active.resolve,
  });
  transport.setMembers([{ raftId: "2", nodeId, addr }]);
}
