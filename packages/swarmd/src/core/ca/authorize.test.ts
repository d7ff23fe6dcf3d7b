import { describe, expect, test } from "vitest";
import {
  type AuthorizationContext,
  authorize,
  type ForwardedMetadata,
  type Peer,
} from "./authorize.ts";

const organization = "cluster1";
const context: AuthorizationContext = {
  organization,
  nodeId: "self",
  isBlacklisted: (nodeId) => nodeId === "removed1",
};
const managersOnly = { roles: ["swarm-manager"], insecure: false };
const anyNode = { roles: ["swarm-worker", "swarm-manager"], insecure: false };
const open = { roles: [], insecure: true };
const direct: ForwardedMetadata = {
  isForwarded: false,
  nodeId: "",
  organization: "",
  roles: [],
  address: "",
};

function aPeer(role: string, nodeId = "node1"): Peer {
  return {
    kind: "node",
    address: "10.0.0.1:99",
    certificate: { nodeId, roles: [role], organization },
  };
}

function forwardedFor(nodeId: string, role: string): ForwardedMetadata {
  return { isForwarded: true, nodeId, organization, roles: [role], address: "10.0.0.9:1" };
}

describe("forwarded calls", () => {
  const manager = aPeer("swarm-manager", "manager2");

  test("a forwarded worker call has the worker's identity and address", () => {
    const decision = authorize(anyNode, manager, forwardedFor("worker1", "swarm-worker"), context);
    expect(decision).toEqual({
      ok: true,
      value: {
        nodeId: "worker1",
        role: "swarm-worker",
        address: "10.0.0.9:1",
        principal: { kind: "node", nodeId: "worker1", isManager: false },
        forwardedBy: "manager2",
      },
    });
  });

  test("a forwarded worker call cannot use manager-only methods", () => {
    const forwarded = forwardedFor("worker1", "swarm-worker");
    expect(authorize(managersOnly, manager, forwarded, context).ok).toBe(false);
  });

  test("a forwarded anonymous call stays anonymous", () => {
    const forwarded = { ...direct, isForwarded: true, address: "10.0.0.9:1" };
    expect(authorize(open, manager, forwarded, context)).toEqual({
      ok: true,
      value: {
        nodeId: "",
        role: undefined,
        address: "10.0.0.9:1",
        principal: { kind: "node", nodeId: "", isManager: false },
      },
    });
    expect(authorize(anyNode, manager, forwarded, context).ok).toBe(false);
  });

  test("a worker that claims to forward is denied, whichever node it names", () => {
    const forwarded = forwardedFor("manager9", "swarm-manager");
    expect(authorize(anyNode, aPeer("swarm-worker"), forwarded, context).ok).toBe(false);
    const anonymous: Peer = { kind: "anonymous", address: "10.0.0.1:99" };
    expect(authorize(open, anonymous, forwarded, context).ok).toBe(false);
  });

  test("a removed node is denied when its call is forwarded too", () => {
    const forwarded = forwardedFor("removed1", "swarm-worker");
    expect(authorize(anyNode, manager, forwarded, context).ok).toBe(false);
  });
});

describe("a principal that the sender names", () => {
  const user = { kind: "read-only" } as const;

  test("replaces a manager's identity, so that a user never acts as a node", () => {
    const decision = authorize(
      managersOnly,
      aPeer("swarm-manager"),
      { ...direct, principal: user },
      context,
    );
    expect(decision).toMatchObject({ value: { principal: user, nodeId: "", role: undefined } });
  });

  test.each([user, { kind: "local" } as const])("gives a worker nothing: $kind", (principal) => {
    const named = { ...direct, principal };
    const worker = aPeer("swarm-worker");
    expect(authorize(managersOnly, worker, named, context).ok).toBe(false);
    expect(authorize(anyNode, worker, named, context)).toEqual(
      authorize(anyNode, worker, direct, context),
    );
  });
});

describe("direct calls", () => {
  test("the control socket acts as this manager", () => {
    const local: Peer = { kind: "local", address: "self:4242" };
    const expected = {
      nodeId: "self",
      role: "swarm-manager",
      address: "self:4242",
      principal: { kind: "local" },
    };
    expect(authorize(managersOnly, local, direct, context)).toEqual({ ok: true, value: expected });
  });

  test("a demoted manager is treated as a worker, regardless of its certificate", () => {
    const now = { ...context, isDemoted: (nodeId: string) => nodeId === "node1" };
    const demoted = aPeer("swarm-manager", "node1");
    expect(authorize(managersOnly, demoted, direct, now).ok).toBe(false);
    const decision = authorize(anyNode, demoted, direct, now);
    expect(decision).toMatchObject({ ok: true, value: { nodeId: "node1", role: "swarm-worker" } });
  });

  test("a removed node is anonymous on methods that allow anonymous calls", () => {
    const decision = authorize(open, aPeer("swarm-worker", "removed1"), direct, context);
    expect(decision.ok && decision.value.nodeId).toBe("");
  });

  test("a missing certificate gives SwarmKit's error message", () => {
    const anonymous: Peer = { kind: "anonymous", address: "10.0.0.1:99" };
    expect(authorize(anyNode, anonymous, direct, context)).toEqual({
      ok: false,
      code: "permission-denied",
      message:
        "Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = no client certificates in request",
    });
  });

  test("a missing role is named in SwarmKit's error message", () => {
    const decision = authorize(managersOnly, aPeer("swarm-worker"), direct, context);
    expect(decision).toEqual({
      ok: false,
      code: "permission-denied",
      message:
        "Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = remote certificate not part of OUs: [swarm-manager]",
    });
  });
});
