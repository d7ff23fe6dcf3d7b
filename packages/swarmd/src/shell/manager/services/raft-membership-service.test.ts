import type { Server } from "@grpc/grpc-js";
import { services } from "@swarmkit/proto";
import type { RaftMember } from "@swarmkit/proto/types";
import { afterEach, beforeEach, expect, test } from "vitest";
import { succeed } from "../../../core/lib/outcome.ts";
import { createPrng } from "../../../core/lib/prng.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { RpcClient, type Trust } from "../../grpc/client/client.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { type MemberChange, MembershipApi } from "../api/membership-api.ts";
import { joinRaft } from "../membership/raft-join.ts";
import { addApis } from "../testing/add-apis.ts";
import { issueIdentity, PeerServer } from "../transport/testing/peer-server.ts";
import { HealthService } from "./health-service.ts";

const { Join, Leave } = services.RaftMembership;
const timeoutMs = 4000;

let isLeader: boolean;
let canRemove: boolean;
let mayJoin: boolean;
let members: RaftMember[];
let changes: MemberChange[];
let leader: PeerServer;
let joiner: PeerServer;
let joinerHealth: HealthService;
let client: RpcClient;

beforeEach(async () => {
  isLeader = true;
  canRemove = true;
  mayJoin = true;
  members = [aMember("1", "node1", "10.0.0.1:4242")];
  changes = [];
  joinerHealth = new HealthService();
  joinerHealth.set("Raft", "SERVING");
  leader = await new PeerServer("1", addMembership).start();
  joiner = await new PeerServer("2", (server, gate) => {
    joinerHealth.addTo(server, { gate, log: silentLogger });
  }).start();
  client = new RpcClient(leader.address, trustOf("node2"));
});
afterEach(() => {
  client.close();
  leader.stop();
  joiner.stop();
});

test("a manager that is reachable at its address joins with its own Raft ID", async () => {
  const reply = await join(joiner.address);
  expect(BigInt(reply.raftId)).toBeGreaterThan(0n);
  expect(BigInt(reply.raftId)).toBeLessThanOrEqual(2n ** 63n);
  const member = { raftId: reply.raftId, nodeId: "node2", addr: joiner.address };
  expect(changes).toEqual([{ type: "add-node", member }]);
  expect(reply.members.map(({ raftId }) => raftId)).toEqual(["1", reply.raftId]);
  expect(reply.removedMembers).toEqual([]);
});

test.each(["0.0.0.0", "[::]", ""])(
  "the host %j is replaced with the observed source address",
  async (host) => {
    await join(`${host}:${joiner.address.split(":")[1]}`);
    expect(changes.map(({ member }) => member.addr)).toEqual([joiner.address]);
  },
);

test.each(["here", "127.0.0.1", "127.0.0.1:0", "::1:4242", "127.0.0.1:99999"])(
  "%j is not a valid address",
  async (address) => {
    await expect(join(address)).rejects.toMatchObject({ code: "invalid-argument" });
    expect(changes).toEqual([]);
  },
);

test("a manager that is unreachable at its address is rejected", async () => {
  joiner.stop();
  await expect(join(joiner.address)).rejects.toThrow(
    "could not connect to prospective new cluster member using its advertised address",
  );
  expect(changes).toEqual([]);
});

test("a manager whose address is answered by another manager is rejected", async () => {
  const other = new RpcClient(leader.address, trustOf("node3"));
  const call = other.call(Join, { addr: joiner.address }, { timeoutMs });
  await expect(call).rejects.toThrow(
    `a different node is running at this address: node2 (${joiner.address})`,
  );
  other.close();
  expect(changes).toEqual([]);
});

test("a manager that is not running Raft yet is rejected", async () => {
  joinerHealth.set("Raft", "NOT_SERVING");
  await expect(join(joiner.address)).rejects.toThrow("NOT_SERVING");
  expect(changes).toEqual([]);
});

test("a member that joins again keeps its id", async () => {
  const { raftId } = await join(joiner.address);
  expect(await join(joiner.address)).toMatchObject({ raftId });
  expect(changes).toHaveLength(1);
});

test("two concurrent joins of one node create one member", async () => {
  const [first, second] = await Promise.all([join(joiner.address), join(joiner.address)]);
  expect(first.raftId).toBe(second.raftId);
  expect(changes).toHaveLength(1);
});

test("a member that rejoins from another address keeps its ID and updates its address", async () => {
  members.push(aMember("77", "node2", "10.0.0.2:4242"));
  expect(await join(joiner.address)).toMatchObject({ raftId: "77" });
  const member = { raftId: "77", nodeId: "node2", addr: joiner.address };
  expect(changes).toEqual([{ type: "update-node", member }]);
});

test("a follower returns SwarmKit's not-leader error", async () => {
  isLeader = false;
  await expect(join(joiner.address)).rejects.toMatchObject({
    code: "failed-precondition",
    message: "raft: failed to process the request: node lost leader status",
  });
  members = [];
  await expect(join(joiner.address)).rejects.toMatchObject({
    code: "failed-precondition",
    message: "raft: node is not yet part of a raft cluster",
  });
});

test("a node whose desired role is worker cannot join, regardless of its certificate", async () => {
  mayJoin = false;
  await expect(join(joiner.address)).rejects.toMatchObject({ code: "permission-denied" });
  expect(changes).toEqual([]);
});

test("a member is removed by its ID", async () => {
  members.push(aMember("77", "node2", "10.0.0.2:4242"));
  await leave("77");
  expect(changes).toMatchObject([{ type: "remove-node", member: { raftId: "77" } }]);
});

test("the leader cannot be removed, because in a pair the other might wait forever for its vote", async () => {
  members.push(aMember("77", "node2", "10.0.0.2:4242"));
  await expect(leave("1")).rejects.toMatchObject({ code: "failed-precondition" });
  expect(changes).toEqual([]);
});

test("a member cannot be removed if quorum would be lost", async () => {
  canRemove = false;
  members.push(aMember("77", "node2", "10.0.0.2:4242"));
  await expect(leave("77")).rejects.toThrow("may result in loss of quorum");
  expect(changes).toEqual([]);
});

test("a non-member cannot be removed", async () => {
  await expect(leave("255")).rejects.toMatchObject({ code: "not-found" });
  const call = client.call(Leave, {}, { timeoutMs });
  await expect(call).rejects.toMatchObject({ code: "invalid-argument" });
});

test("a joining node tries the next manager if one is not the leader or is unreachable", async () => {
  const gone = await new PeerServer("3").start();
  gone.stop();
  const reply = await joinRaft({
    addresses: [gone.address, leader.address],
    trust: trustOf("node2"),
    ownAddress: joiner.address,
    clock: systemClock,
    timeoutMs,
  });
  expect(reply.members).toHaveLength(2);
});

test("a joining node gives up at its timeout, and immediately when rejected", async () => {
  const options = { trust: trustOf("node2"), ownAddress: joiner.address, clock: systemClock };
  isLeader = false;
  const addresses = [leader.address];
  // Less than the pause before a second try.
  const late = joinRaft({ ...options, addresses, timeoutMs: 400 });
  await expect(late).rejects.toMatchObject({ code: "failed-precondition" });
  const refused = joinRaft({ ...options, addresses, ownAddress: "nonsense", timeoutMs });
  isLeader = true;
  await expect(refused).rejects.toMatchObject({ code: "invalid-argument" });
});

function addMembership(server: Server, gate: Gate): void {
  const control = {
    get isLeader() {
      return isLeader;
    },
    raftId: "1",
    members: () => members,
    isRemoved: () => false,
    canRemove: () => canRemove,
    mayJoin: () => mayJoin,
    changeMembership: async (change: MemberChange) => {
      changes.push(change);
      const { raftId, nodeId, addr } = change.member;
      members = members.filter((member) => member.raftId !== raftId);
      if (change.type !== "remove-node") members.push(aMember(raftId, nodeId, addr));
      return succeed(undefined);
    },
  };
  const trust = (): Trust => trustOf("node1");
  const prng = createPrng(7);
  const api = new MembershipApi({ log: silentLogger, control, prng, trust });
  addApis(server, { members: api }, { gate, log: silentLogger });
}

function join(addr: string) {
  return client.call(Join, { addr }, { timeoutMs });
}

function leave(raftId: string) {
  return client.call(Leave, { node: aMember(raftId, "", "") }, { timeoutMs });
}

function trustOf(nodeId: string): Trust {
  const identity = issueIdentity(nodeId);
  return { kind: "swarm", serverName: "swarm-manager", rootPem: identity.rootPem, identity };
}

function aMember(raftId: string, nodeId: string, addr: string): RaftMember {
  const status = { leader: false, reachability: "UNKNOWN", message: "" } as const;
  return { raftId, nodeId, addr, status };
}
