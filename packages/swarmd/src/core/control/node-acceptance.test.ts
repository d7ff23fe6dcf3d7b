import type { DeepPartial, Node, NodeSpec } from "@swarmkit/proto/types";
import { beforeEach, expect, test } from "vitest";
import { aCluster, aNode, testEpoch } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import type { Outcome } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";

const pending = aNode({
  id: "stranger",
  status: { state: "UNKNOWN", message: "awaiting acceptance" },
  spec: { membership: "PENDING" },
  certificate: { status: { state: "PENDING" } },
});
const member = aNode({ id: "member", certificate: { status: { state: "ISSUED" } } });

let api: ControlCaller;

beforeEach(() => {
  api = new ControlCaller().add("cluster", aCluster()).add("node", pending, member);
});

const read = (nodeId: string): Node | undefined => api.store.view().get("node", nodeId);

function update(nodeId: string, spec: DeepPartial<NodeSpec>): Outcome<unknown> {
  const nodeVersion = read(nodeId)?.meta.version ?? { index: 0 };
  return api.call("UpdateNode", { nodeId, nodeVersion, spec });
}

test.each(["WORKER", "MANAGER"] as const)(
  "accepting a pending node as a %s sets its certificate's role",
  (role) => {
    expect(update("stranger", { membership: "ACCEPTED", desiredRole: role }).ok).toBe(true);
    expect(read("stranger")).toMatchObject({
      role,
      spec: { membership: "ACCEPTED", desiredRole: role },
      certificate: { role, status: { state: "PENDING" } },
      status: { state: "UNKNOWN", message: "" },
    });
  },
);

test("a pending node can be labeled but not promoted", () => {
  const labels = { rack: "r1" };
  expect(update("stranger", { annotations: { labels } }).ok).toBe(true);
  expect(read("stranger")?.spec).toMatchObject({ membership: "PENDING", annotations: { labels } });
  expect(update("stranger", { desiredRole: "MANAGER" })).toEqual({
    ok: false,
    code: "failed-precondition",
    message: "node stranger is awaiting acceptance: accept it before promoting it",
  });
});

test("a member stays accepted when a client omits the membership", () => {
  expect(update("member", { availability: "DRAIN" }).ok).toBe(true);
  expect(read("member")?.spec).toMatchObject({ membership: "ACCEPTED", availability: "DRAIN" });
});

test("a rejected node is deleted, and stays blocklisted only temporarily", () => {
  expect(api.call("RemoveNode", { nodeId: "stranger" }).ok).toBe(true);
  expect(read("stranger")).toBeUndefined();
  const listed = api.store.view().get("cluster", "cluster-1")?.blacklistedCertificates;
  expect(listed).toEqual({ stranger: { expiry: toTimestamp(testEpoch) } });
});
