// The agent's calls to managers that do not know all of them, or not this node, over real connections.
import type { TasksMessage } from "@swarmkit/proto/types";
import { afterEach, expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { silentLogger } from "../../base/log.ts";
import type { Trust } from "../../grpc/client/client.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { CallContext } from "../../grpc/server/call-context.ts";
import { addService, type ServiceHandlers } from "../../grpc/server/service.ts";
import {
  aLeaf,
  asCaller,
  removedNodeId,
  startManager,
  type TestManager,
} from "../../grpc/testing/test-managers.ts";
import { createRootAuthority } from "../../tls/x509.ts";
import { dialDispatcher } from "./dispatcher-client.ts";
import type { DispatcherConnection } from "./dispatcher-connection.ts";

let manager: TestManager;
let connection: DispatcherConnection;

afterEach(() => {
  connection.close();
  manager.kill();
});

async function connect(
  handlers: ServiceHandlers<"Dispatcher">,
  trust: Trust = asCaller(aLeaf()),
  nodeId?: string,
): Promise<void> {
  manager = await startManager({
    nodeId: "manager1",
    add: (server, { gate }) => {
      addService(server, "Dispatcher", handlers, { gate, log: silentLogger });
    },
  });
  connection = dialDispatcher(manager.member.addr, trust, nodeId);
}

async function readAssignments(): Promise<readonly unknown[]> {
  const seen: unknown[] = [];
  const { signal } = new AbortController();
  for await (const message of connection.assignments({ sessionId: "session1" }, signal)) {
    const { type, changes } = message;
    seen.push([type, changes.map(({ action, assignment }) => [action, assignment?.task?.id])]);
  }
  return seen;
}

async function sendTwoLists(
  { sessionId }: { readonly sessionId: string },
  _: CallContext,
  send: (message: TasksMessage) => void,
): Promise<void> {
  expect(sessionId).toBe("session1");
  send({ tasks: [aTask({ id: "a" }), aTask({ id: "b" })] });
  send({ tasks: [aTask({ id: "b" })] });
}

test("the agent falls back to task lists if the manager lacks the Assignments RPC", async () => {
  await connect({ Tasks: sendTwoLists });
  expect(await readAssignments()).toEqual([
    [
      "COMPLETE",
      [
        ["UPDATE", "a"],
        ["UPDATE", "b"],
      ],
    ],
    ["COMPLETE", [["UPDATE", "b"]]],
  ]);
});

test("the agent does not fall back to task lists if Assignments is denied", async () => {
  const refuse = (): Promise<void> => Promise.reject(new RpcError("not-found", "no such session"));
  await connect({ Assignments: refuse, Tasks: sendTwoLists });
  await expect(readAssignments()).rejects.toMatchObject({ code: "not-found" });
});

test("a node learns that its swarm has removed it", async () => {
  await connect({}, asCaller(aLeaf({ nodeId: removedNodeId })), removedNodeId);
  const heartbeat = connection.heartbeat({ sessionId: "session1" });
  await expect(heartbeat).rejects.toMatchObject({ code: "node-removed" });
});

test("the removal of a forwarding manager is not mistaken for the node's removal", async () => {
  const Heartbeat = (): never => {
    throw new RpcError("permission-denied", "node manager1 was removed from swarm");
  };
  await connect({ Heartbeat }, asCaller(aLeaf()), "node1");
  const heartbeat = connection.heartbeat({ sessionId: "session1" });
  await expect(heartbeat).rejects.toMatchObject({ code: "permission-denied" });
});

test("a node detects a manager with an untrusted root CA", async () => {
  const { certificatePem: rootPem } = createRootAuthority(Date.now());
  await connect({}, { kind: "swarm", serverName: "swarm-manager", rootPem, identity: aLeaf() });
  const heartbeat = connection.heartbeat({ sessionId: "session1" });
  await expect(heartbeat).rejects.toMatchObject({ code: "untrusted-manager" });
});
