import { getCodec } from "@swarmkit/proto";
import { beforeEach, describe, expect, test } from "vitest";
import { aCluster, aNode, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import type { Outcome } from "../lib/outcome.ts";
import { MemoryStore } from "../store/memory-store.ts";
import type { WriteTransaction } from "../store/types.ts";
import {
  type Applicant,
  acceptedPerAddressMax,
  acceptedSpanMs,
  applyForMembership,
  findPending,
  nodesUnaskedMax,
  pendingLifetimeMs,
  pendingNodesMax,
  pendingPerAddressMax,
  pendingStayMs,
  pendingTouchMs,
} from "./admission.ts";
import { PendingNodeReaper, reapIntervalMs } from "./pending-node-reaper.ts";

let store: MemoryStore;
let index: number;
let now: number;

function transact<T>(change: (transaction: WriteTransaction) => T): T {
  index += 1;
  const done = store.transact({ index, now }, change);
  if (!done.ok) throw new Error(done.message);
  if (done.proposal !== undefined) store.commit(done.proposal);
  return done.value;
}

interface Requested {
  readonly nodeId?: string;
  readonly wantsManager?: boolean;
  readonly host?: string;
}

/** A machine asks; its id is the number of the write. */
function apply(csr: string, requested: Requested = {}): Outcome<Applicant> {
  const application = { nodeId: "", wantsManager: false, host: "10.0.0.1", ...requested };
  const context = { now, ids: () => `id-${index}` };
  return transact((transaction) =>
    applyForMembership({ ...application, csr: Buffer.from(csr) }, transaction, context),
  );
}

const waiting = (): readonly string[] => findPending(store.view()).map(({ id }) => id);

beforeEach(() => {
  index = 0;
  now = testEpoch;
  store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  transact((transaction) => transaction.create("cluster", aCluster()));
});

describe("a node that joins without a token", () => {
  test("becomes a pending worker without a certificate until an operator accepts it", () => {
    expect(apply("a")).toEqual({ ok: true, value: { nodeId: "id-2", state: "pending" } });
    expect(store.view().get("node", "id-2")).toMatchObject({
      role: "WORKER",
      spec: { desiredRole: "WORKER", membership: "PENDING" },
      status: { state: "UNKNOWN", message: "awaiting acceptance", addr: "10.0.0.1" },
      certificate: { role: "WORKER", status: { state: "PENDING" } },
    });
  });

  test("is not granted the manager role that it requests, but the operator sees the request", () => {
    apply("a", { wantsManager: true });
    expect(store.view().get("node", "id-2")).toMatchObject({
      role: "WORKER",
      spec: { desiredRole: "WORKER" },
      status: { message: "awaiting acceptance as a manager" },
      certificate: { role: "WORKER" },
    });
  });

  test("stays one node when it repeats its request, and a different request is a new node", () => {
    apply("a");
    const again = { ok: true, value: { nodeId: "id-2", state: "known" } };
    expect([apply("a"), apply("a", { nodeId: "id-2" })]).toEqual([again, again]);
    // Knowing somebody's id gives nothing.
    expect(apply("b", { nodeId: "id-2" })).toMatchObject({ value: { state: "pending" } });
    expect(waiting()).toHaveLength(2);
  });

  test("finds its node if it was accepted in the meantime", () => {
    const certificate = { csr: Buffer.from("a"), status: { state: "ISSUED" } } as const;
    transact((transaction) => transaction.create("node", aNode({ id: "in", certificate })));
    expect(apply("a", { nodeId: "in" })).toMatchObject({ value: { nodeId: "in", state: "known" } });
  });

  test("is refused once rejected, but may apply again after being evicted", () => {
    transact((transaction) => {
      const [cluster = aCluster()] = transaction.find("cluster", { by: "all" });
      transaction.update("cluster", { ...cluster, blacklistedCertificates: { rejected: {} } });
    });
    expect(apply("a", { nodeId: "rejected" })).toEqual({
      ok: false,
      code: "permission-denied",
      message: "node rejected was rejected",
    });
    expect(apply("a", { nodeId: "displaced" })).toMatchObject({ value: { state: "pending" } });
  });
});

describe("a swarm that auto-accepts workers", () => {
  beforeEach(() => {
    transact((transaction) => {
      const [cluster = aCluster()] = transaction.find("cluster", { by: "all" });
      const policies = [{ role: "WORKER", autoaccept: true }] as const;
      const spec = { ...cluster.spec, acceptancePolicy: { policies } };
      transaction.update("cluster", { ...cluster, spec });
    });
  });

  test("accepts a worker immediately", () => {
    expect(apply("a")).toMatchObject({ value: { state: "accepted" } });
    expect(store.view().find("node", { by: "all" })).toMatchObject([
      { role: "WORKER", spec: { membership: "ACCEPTED" }, status: { message: "" } },
    ]);
  });

  test("limits accepted nodes per address and day, and the rest wait for an operator", () => {
    for (let count = 0; count < acceptedPerAddressMax; count += 1) {
      const host = `2001:db8::${count}`;
      expect(apply(`a${count}`, { host })).toMatchObject({ value: { state: "accepted" } });
    }
    const near = { host: "2001:db8::ffff" };
    expect(apply("b", near)).toMatchObject({ value: { state: "pending" } });
    expect(apply("c", { host: "10.0.0.2" })).toMatchObject({ value: { state: "accepted" } });
    now += acceptedSpanMs;
    expect(apply("d", near)).toMatchObject({ value: { state: "accepted" } });
  });

  test("accepts no more when it is full", () => {
    const anyone = aNode();
    const ids = Array.from({ length: nodesUnaskedMax }, (_, count) => `node-${count}`);
    store.restore({ ...store.save(), nodes: ids.map((id) => ({ ...anyone, id })) }, index);
    expect(apply("a")).toMatchObject({ value: { state: "pending" } });
  });

  test("leaves a node that requests the manager role pending", () => {
    expect(apply("a", { wantsManager: true })).toMatchObject({ value: { state: "pending" } });
  });
});

describe("unauthenticated applicants", () => {
  const full = { ok: false, code: "resource-exhausted" };

  test("are limited per source address, without affecting other addresses", () => {
    for (let count = 0; count < pendingPerAddressMax; count += 1) {
      expect(apply(`a${count}`).ok).toBe(true);
    }
    expect(apply("one more")).toMatchObject(full);
    expect(apply("a0")).toMatchObject({ value: { state: "known" } });
    expect(apply("b", { host: "10.0.0.2" }).ok).toBe(true);
  });

  test("are grouped by /64 prefix in IPv6", () => {
    for (let count = 0; count < pendingPerAddressMax; count += 1) {
      expect(apply(`a${count}`, { host: `2001:db8::${count}` }).ok).toBe(true);
    }
    expect(apply("b", { host: "2001:db8::ffff:1" })).toMatchObject(full);
    expect(apply("b", { host: "2001:db8:0:1::1" }).ok).toBe(true);
  });

  test("evict the oldest of the address with most applicants, after a minimum wait", () => {
    apply("honest", { host: "10.1.0.1" });
    for (let count = 1; count < pendingNodesMax; count += 1) {
      now += 1;
      apply(`a${count}`, { host: `10.0.0.${count % 11}` });
    }
    expect(waiting()).toHaveLength(pendingNodesMax);
    expect(apply("late", { host: "10.2.0.1" })).toMatchObject(full);
    now += pendingStayMs;
    expect(apply("late", { host: "10.2.0.1" }).ok).toBe(true);
    expect(waiting()).toHaveLength(pendingNodesMax);
    // The first of the address that had one more than the others.
    expect(waiting()).toContain("id-2");
    expect(waiting()).not.toContain("id-3");
  });
});

describe("a pending node", () => {
  const certificate = { status: { state: "PENDING" } } as const;
  const pending = aNode({ certificate, spec: { membership: "PENDING" } });
  const member = aNode({ id: "member" });

  test("expires when it stops polling, but members do not", () => {
    const harness = new ComponentHarness([new PendingNodeReaper()]);
    harness.create("node", member);
    harness.start();
    harness.create("node", pending);
    harness.advance(pendingLifetimeMs - 1);
    expect(harness.view.count("node")).toBe(2);
    harness.advance(reapIntervalMs);
    expect(harness.view.find("node", { by: "all" }).map(({ id }) => id)).toEqual(["member"]);
  });

  test("is refreshed periodically while it polls, so that it does not expire", () => {
    apply("a");
    const updatedAt = () => store.view().get("node", "id-2")?.meta.updatedAt?.seconds;
    now += pendingTouchMs - 1000;
    apply("a");
    expect(updatedAt()).toBe(testEpoch / 1000);
    now += 1000;
    apply("a");
    expect(updatedAt()).toBe(now / 1000);
  });
});
