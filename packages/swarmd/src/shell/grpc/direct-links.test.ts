import { once } from "node:events";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { dial } from "./client/connection.ts";
import { directLinkProtocol } from "./exchange-traffic.ts";
import { startLinkedNode } from "./testing/linked-node.ts";
import { asCaller, type LeafChoice } from "./testing/test-managers.ts";

const ticket = "a".repeat(32);

/** The node `manager` expects a link from the node `worker`. */
async function prepare(role = "swarm-manager") {
  const [over, request] = [new AbortController(), new AbortController()];
  onTestFinished(() => {
    request.abort();
    over.abort();
  });
  const { address, links, listener } = await startLinkedNode(
    { nodeId: "manager", role },
    over.signal,
  );
  const accepted = links.open({ peerId: "worker", ticket, address: undefined }, request.signal);
  accepted.catch(() => undefined);
  const connect = async (choice: LeafChoice = {}, order = {}) => {
    const node = await startLinkedNode({ nodeId: "worker", ...choice }, over.signal);
    return await node.links.open({ peerId: "manager", ticket, address, ...order }, over.signal);
  };
  return { accepted, address, connect, listener, request };
}

test.each([
  ["another worker", { nodeId: "other" }, {}],
  ["another manager", { nodeId: "other", role: "swarm-manager" }, {}],
  ["a node of another swarm", { organization: "other" }, {}],
  ["another ticket", {}, { ticket: "b".repeat(32) }],
])("%s is refused, and the expected node still gets all data", async (_, choice, order) => {
  const { accepted, connect } = await prepare();
  void accepted.then((link) => link.end("data"));
  await expect(connect(choice, order)).rejects.toThrow("refused");
  expect(await text(await connect())).toBe("data");
});

test("a client without a certificate is refused", async () => {
  const { address } = await prepare();
  const socket = dial(address, asCaller(), directLinkProtocol);
  socket.write(ticket);
  expect(await text(socket).catch(() => "")).toBe("");
});

test("a node connects only to the manager that the leader has named", async () => {
  await expect((await prepare()).connect({}, { peerId: "other" })).rejects.toThrow(
    "different node",
  );
  await expect((await prepare("swarm-worker")).connect()).rejects.toThrow("swarm-manager");
});

test("a ticket is invalid once it is used or its request is canceled", async () => {
  const [used, canceled] = [await prepare(), await prepare()];
  await used.connect();
  canceled.request.abort();
  for (const { connect } of [used, canceled]) await expect(connect()).rejects.toThrow("refused");
});

test.each(["canceled", "removed", "expired"] as const)(
  "a silent link stays open until it is %s",
  async (how) => {
    const { accepted, connect, listener, request } = await prepare();
    const link = await connect();
    listener.sweep(Date.now());
    listener.sweep(Date.now());
    expect((await accepted).destroyed).toBe(false);
    if (how === "canceled") request.abort();
    else if (how === "removed") listener.disconnect((nodeId) => nodeId === "worker");
    else listener.sweep(Infinity);
    await once(link.resume(), "close");
  },
);
