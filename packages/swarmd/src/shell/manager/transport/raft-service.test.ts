import { getCodec, type RaftpbMessage, services } from "@swarmkit/proto";
import type { DeepPartial } from "@swarmkit/proto/types";
import { afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../../base/log.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { issueIdentity, PeerServer } from "./testing/peer-server.ts";

const { ProcessRaftMessage, StreamRaftMessage, ResolveAddress } = services.Raft;
const timeoutMs = 4000;

let peer: PeerServer;
let client: RpcClient;

let logged: unknown[];

beforeEach(async () => {
  logged = [];
  peer = new PeerServer("2");
  peer.log = { ...silentLogger, error: (_message, fields) => logged.push(fields) };
  await peer.start();
  client = clientOf("swarm-manager");
});
afterEach(() => {
  client.close();
  peer.stop();
});

test("a Raft message is accepted", async () => {
  await process(aMessage({ type: "MsgHeartbeat", commit: 7 }));
  expect(peer.received).toMatchObject([{ type: "heartbeat", from: "1", to: "2", commit: 7 }]);
});

test("an empty request gets a normal response", async () => {
  expect(await client.call(ProcessRaftMessage, {}, { timeoutMs })).toEqual({});
});

test.each<[string, DeepPartial<RaftpbMessage>]>([
  ["a proposal", { type: "MsgProp", entries: [{ Data: Uint8Array.of(1) }] }],
  ["a message for another member", { type: "MsgHeartbeat", to: "3" }],
  ["a type that nobody knows", { type: "#99" as "MsgHup" }],
  ["what only a member says to itself", { type: "MsgHup" }],
])("%s is dropped silently", async (_what, parts) => {
  await process(aMessage(parts));
  expect(peer.received).toEqual([]);
});

test.each(["MsgVote", "MsgPreVote"] as const)("%s from a non-member is dropped", async (type) => {
  peer.nonMembers.add("1");
  await process(aMessage({ type, index: 5, logTerm: 1 }));
  expect(peer.received).toEqual([]);
  await process(aMessage({ type: "MsgHeartbeat" }));
  expect(peer.received).toHaveLength(1);
});

test("a removed member is notified", async () => {
  peer.removed.add("1");
  const message = aMessage({ type: "MsgVote" });
  const text = "raft: member was removed from the cluster";
  await expect(process(message)).rejects.toMatchObject({ code: "not-found", message: text });
  await expect(stream([message])).rejects.toMatchObject({ code: "not-found", message: text });
});

test("snapshot chunks are reassembled", async () => {
  const pieces = [Uint8Array.of(1, 2), Uint8Array.of(3), Uint8Array.of(4, 5)];
  await stream(pieces.map((data) => aSnapshot(data)));
  expect(peer.received).toHaveLength(1);
  const [message] = peer.received;
  if (message?.type !== "snapshot") throw new Error("not a snapshot");
  expect([...message.snapshot.data]).toEqual([1, 2, 3, 4, 5]);
  expect(message.snapshot.metadata).toMatchObject({ index: 9, term: 3 });
});

test("an unreadable snapshot is reported to its leader, and logged once", async () => {
  peer.snapshotFlaw = "it is torn";
  for (let count = 0; count < 2; count += 1) {
    const sent = stream([aSnapshot(Uint8Array.of(1))]);
    await expect(sent).rejects.toMatchObject({
      code: "invalid-argument",
      message: "the Raft snapshot was rejected: it is torn",
    });
  }
  expect(logged).toMatchObject([{ leader: "node1", index: 9, reason: "it is torn" }]);
});

test.each<[string, readonly RaftpbMessage[]]>([
  ["of another index", [aSnapshot(Uint8Array.of(1)), { ...aSnapshot(Uint8Array.of(2)), index: 4 }]],
  ["of another type", [aSnapshot(Uint8Array.of(1)), aMessage({ type: "MsgHeartbeat" })]],
])("a chunk %s is rejected", async (_what, messages) => {
  await expect(stream(messages)).rejects.toMatchObject({ code: "invalid-argument" });
  expect(peer.received).toEqual([]);
});

test("a chunk that exceeds the maximum message size is rejected", async () => {
  const piece = aSnapshot(new Uint8Array(4 * 1024 * 1024));
  await expect(stream([piece])).rejects.toMatchObject({ code: "resource-exhausted" });
  expect(peer.received).toEqual([]);
});

test("only a member's address is resolved", async () => {
  peer.addresses.set("26", "10.0.0.3:4242");
  const known = await client.call(ResolveAddress, { raftId: "26" }, { timeoutMs });
  expect(known).toEqual({ addr: "10.0.0.3:4242" });
  const unknown = client.call(ResolveAddress, { raftId: "27" }, { timeoutMs });
  await expect(unknown).rejects.toMatchObject({
    code: "not-found",
    message: "member 1b not found",
  });
});

test("a worker cannot send Raft messages", async () => {
  const worker = clientOf("swarm-worker");
  const message = aMessage({ type: "MsgHeartbeat" });
  const call = worker.call(ProcessRaftMessage, { message }, { timeoutMs });
  await expect(call).rejects.toMatchObject({ code: "permission-denied" });
  const link = worker.openClientStream(services.RaftLink.Link, { timeoutMs });
  await expect(link.response).rejects.toMatchObject({ code: "permission-denied" });
  expect(peer.received).toEqual([]);
  worker.close();
});

test("a malformed message closes only its link", async () => {
  const link = client.openClientStream(services.RaftLink.Link, { timeoutMs });
  link.send({ processId: "", messages: [Uint8Array.of(8)] });
  await expect(link.response).rejects.toMatchObject({ code: "invalid-argument" });
  await process(aMessage({ type: "MsgHeartbeat" }));
  expect(peer.received).toHaveLength(1);
});

function clientOf(role: "swarm-manager" | "swarm-worker"): RpcClient {
  const identity = issueIdentity("node1", role);
  const { rootPem } = identity;
  return new RpcClient(peer.address, {
    kind: "swarm",
    serverName: "swarm-manager",
    rootPem,
    identity,
  });
}

async function process(message: RaftpbMessage): Promise<void> {
  await client.call(ProcessRaftMessage, { message }, { timeoutMs });
}

async function stream(messages: readonly RaftpbMessage[]): Promise<void> {
  const call = client.openClientStream(StreamRaftMessage, { timeoutMs });
  for (const message of messages) call.send({ message });
  await call.finish();
}

function aMessage(parts: DeepPartial<RaftpbMessage>): RaftpbMessage {
  return getCodec("RaftpbMessage").create({ from: "1", to: "2", term: 4, ...parts });
}

function aSnapshot(data: Uint8Array): RaftpbMessage {
  const metadata = { index: 9, term: 3, confState: { voters: ["1", "2"] } };
  return aMessage({ type: "MsgSnap", snapshot: { data, metadata } });
}
