// A follower whose line to the leader is in the hands of the test.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { getCodec, services } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ConnectionPool } from "../client/connection.ts";
import { isDisconnected, ProxiedSwarm, waitFor } from "../testing/proxied-swarm.ts";
import { aLeaf, asCaller } from "../testing/test-managers.ts";
import { LeaderLanes } from "./leader-lanes.ts";

const lanes = 4;
const callsPerConnection = 900;

class Line {
  readonly passed: Socket[] = [];
  /** Taken, and never answered, as by a leader with thousands of handshakes before them. */
  readonly held: Socket[] = [];
  isHolding = false;
  readonly server = createServer((near) => {
    near.on("error", () => {});
    if (this.isHolding) return void this.held.push(near);
    this.passed.push(near);
    const far = connect(Number(swarm.first.member.addr.split(":")[1]), "127.0.0.1");
    far.on("error", () => {});
    near.pipe(far).pipe(near);
  });

  /** As a machine after a reboot: it says nothing until something comes. */
  forget(): void {
    for (const socket of this.passed) {
      socket.unpipe().once("data", () => socket.resetAndDestroy());
      socket.resume();
    }
  }

  close(): void {
    this.server.close();
    for (const socket of [...this.passed, ...this.held]) socket.destroy();
  }
}

let swarm: ProxiedSwarm;
let line: Line;
let leader: { nodeId: string; addr: string };
beforeEach(async () => {
  swarm = await ProxiedSwarm.start();
  line = new Line();
  await once(line.server.listen(0, "127.0.0.1"), "listening");
  const { port } = line.server.address() as AddressInfo;
  leader = { nodeId: swarm.first.member.nodeId, addr: `127.0.0.1:${port}` };
  swarm.follower.route.setLeader(leader);
  await waitFor(() => line.passed.length === lanes && !isDisconnected(swarm.follower));
});
afterEach(() => {
  swarm.close();
  line.close();
});

test("user calls and unary node calls do not wait behind streams that need a connection", async () => {
  line.isHolding = true;
  let sessions = 0;
  swarm.behaviourOf(0).session = async ({ signal }) => {
    sessions += 1;
    await once(signal, "abort");
  };
  const agents = new ConnectionPool(swarm.follower.member.addr, asCaller(aLeaf()));
  const request = getCodec("SessionRequest").encode(getCodec("SessionRequest").create());
  const options = { deadlineMs: Infinity, isStreaming: false };
  const listener = { onMessage: () => {}, onEnd: () => {} };
  for (let count = 0; count <= callsPerConnection; count += 1) {
    (await agents.open(services.Dispatcher.Session.path, options, listener)).end(request);
  }
  await waitFor(() => sessions === callsPerConnection && line.held.length === 1);
  await swarm.getNode("node1");
  const answer = await swarm.callRaw({ path: services.CA.GetRootCACertificate.path, who: aLeaf() });
  expect([swarm.seenNodes()[0], answer.code, line.held.length]).toEqual([["node1"], 0, 1]);
  agents.close();
});

test("task logs do not share a connection with heartbeats", () => {
  const all = new LeaderLanes(leader.addr, asCaller());
  const { Dispatcher, LogBroker } = services;
  expect(all.poolFor(LogBroker.PublishLogs)).toBe(all.poolFor(Dispatcher.Session));
  expect(all.poolFor(LogBroker.PublishLogs)).not.toBe(all.poolFor(Dispatcher.Heartbeat));
});

test("proxied engine requests do not share a connection with sessions", () => {
  const all = new LeaderLanes(leader.addr, asCaller());
  const { Dispatcher, EngineExchanges } = services;
  expect(all.poolFor(EngineExchanges.AnswerExchange)).not.toBe(all.poolFor(Dispatcher.Session));
});

test("a half-open connection to the leader fails no call", async () => {
  await swarm.getNode("before");
  line.forget();
  swarm.follower.route.setLeader(undefined);
  swarm.follower.route.setLeader(leader);
  await waitFor(() => isDisconnected(swarm.follower));
  await swarm.getNode("after");
  expect(swarm.seenNodes()[0]).toEqual(["before", "after"]);
});
