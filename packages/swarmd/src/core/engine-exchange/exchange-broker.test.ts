import { withSwarmdVersion } from "@swarmkit/spec/swarmd-version";
import { beforeEach, describe, expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { createIdSource } from "../lib/ids.ts";
import { createPrng } from "../lib/prng.ts";
import { standaloneLabel } from "../model/engine-support.ts";
import type { ExchangeEffects } from "./effects.ts";
import { exchangesPerNodeMax, forwardsPerNodeMax } from "./engine-limits.ts";
import { ExchangeBroker } from "./exchange-broker.ts";
import { connectMsMax, exchangesMax, forwardsMax, openMsMax } from "./limits.ts";

let broker: ExchangeBroker;
let harness: ComponentHarness;
/** What nodes were told, and how exchanges and listeners ended. */
let events: string[];

beforeEach(() => {
  broker = new ExchangeBroker({ ids: createIdSource(createPrng(1)) });
  events = [];
  harness = new ComponentHarness([
    {
      start: () => undefined,
      handle: (commit) => note(broker.handle(commit)),
      tick: (_, now) => note(broker.tick(now, harness.view)),
      nextDeadline: () => broker.nextDeadline(),
    },
  ]);
  harness.start();
  harness.create("node", aSwarmdNode("n1"), aSwarmdNode("n2"));
});

function aSwarmdNode(id: string, engineVersion = "28.5"): ReturnType<typeof aNode> {
  const engine = { engineVersion, labels: {}, plugins: [] };
  const description = withSwarmdVersion({ hostname: `host-${id}`, engine }, "1.0");
  return aNode({ id, description, status: { state: "READY" } });
}

function note(effects: ExchangeEffects): void {
  for (const effect of effects) {
    if (effect.kind === "notify") {
      events.push(`${effect.listenerId} ${effect.isOver ? "gives up" : "hears"}`);
    } else {
      events.push(`${effect.kind}: ${effect.refusal.message}`);
    }
  }
}

/** Begins an exchange; its id. */
function open(nodeId = "n1"): string {
  const opened = broker.open(nodeId, harness.view);
  if (!opened.ok) throw new Error(`${opened.code}: ${opened.message}`);
  note(broker.begin(opened.value.id, harness.now));
  return opened.value.id;
}

function listen(listenerId: number, nodeId = "n1"): void {
  note(broker.openListener({ listenerId, nodeId }, harness.now));
}

describe("a proxied request", () => {
  test("is announced to its node, which alone can accept it, once", () => {
    listen(1);
    listen(2, "n2");
    const id = open();
    expect(events).toEqual(["1 hears"]);
    expect(broker.join(id, "n2").ok).toBe(false);
    expect(broker.join(id, "n1").ok).toBe(true);
    expect(broker.join(id, "n1").ok).toBe(false);
    harness.advance(10 * openMsMax);
    expect(broker.load.used).toBe(1);
    note(broker.close(id, { isWhole: true }));
    expect([events, broker.load.used]).toEqual([["1 hears"], 0]);
  });

  test("is aborted on its node when it is canceled", () => {
    listen(1);
    note(broker.close(open(), { isWhole: false }));
    expect(events).toEqual(["1 hears", "1 gives up"]);
  });

  test("waits for a node that reconnects after a leader change", () => {
    open();
    harness.advance(connectMsMax - 1);
    listen(1);
    expect(events).toEqual(["1 hears"]);
    harness.advance(openMsMax);
    expect(events.slice(1)).toEqual([
      "1 gives up",
      "end-exchange: node host-n1 (n1) did not respond within 10 s",
    ]);
  });

  test("fails when its node is not listening", () => {
    open();
    harness.advance(connectMsMax);
    expect(events).toEqual([
      "end-exchange: node host-n1 (n1) has no connection to the leader for proxying engine requests: " +
        "check that swarmd is running on that node and can reach the managers; " +
        "if it is, upgrade swarmd on that node and on all managers",
    ]);
  });

  test("does not advise an upgrade of a node that is known to proxy requests", () => {
    const engine = { engineVersion: "28.5", labels: { [standaloneLabel]: "true" }, plugins: [] };
    harness.create("node", aNode({ id: "n3", description: withSwarmdVersion({ engine }, "1.0") }));
    open("n3");
    harness.advance(connectMsMax);
    expect(events).toEqual([expect.stringMatching(/is running .* can reach the managers$/)]);
  });
});

describe("a proxied request that its node has accepted", () => {
  beforeEach(() => {
    listen(1);
    broker.join(open(), "n1");
    events = [];
  });

  test("continues when the node registers again", () => {
    broker.closeListener({ listenerId: 1, nodeId: "n1" });
    listen(2);
    listen(3);
    expect(events).toEqual(["close-listener: replaced by a newer stream from the same node"]);
    expect(broker.load.used).toBe(1);
  });

  test("fails when the node is marked down or removed", () => {
    harness.patch("node", "n1", { status: { ...aNode().status, state: "DOWN" } });
    expect(events).toEqual([
      "close-listener: this node is marked as down: register again",
      "end-exchange: node host-n1 (n1) disconnected during the request",
    ]);
  });
});

test("unanswered requests are resent to a node that registers again", () => {
  listen(1);
  const id = open();
  broker.closeListener({ listenerId: 1, nodeId: "n1" });
  listen(2);
  expect(events).toEqual(["1 hears", "2 hears"]);
  expect(broker.join(id, "n1").ok).toBe(true);
});

describe("a proxied request is rejected", () => {
  test.each([
    ["nobody", undefined, "not-found: node nobody not found"],
    [
      "n3",
      aSwarmdNode("n3", "process"),
      "failed-precondition: node host-n3 (n3) has no Docker Engine: it runs tasks as plain processes",
    ],
    [
      "n3",
      { ...aSwarmdNode("n3"), status: { ...aNode().status, state: "DOWN" as const } },
      "unavailable: node host-n3 (n3) is down",
    ],
    [
      "n3",
      aNode({
        id: "n3",
        status: { state: "READY" },
        description: { engine: { plugins: [{ type: "Network", name: "overlay" }] } },
      }),
      "failed-precondition: node n3 (n3) runs Docker's own agent, which does not allow remote access to its engine",
    ],
  ])("with %s: %#", (nodeId, node, reason) => {
    if (node !== undefined) harness.create("node", node);
    expect(() => open(nodeId)).toThrow(reason);
  });

  test("beyond the limits of forwarded connections, which leave other requests their own", () => {
    const forward = (nodeId: string) => broker.open(nodeId, harness.view, "forward");
    harness.create("node", aSwarmdNode("n3"));
    for (let count = 0; count < exchangesPerNodeMax; count += 1) open();
    const countAdmitted = (nodeId: string): number =>
      Array.from({ length: forwardsMax }, () => forward(nodeId)).filter(({ ok }) => ok).length;
    const rest = forwardsMax - 2 * forwardsPerNodeMax;
    const admitted = ["n1", "n2", "n3"].map(countAdmitted);
    expect(admitted).toEqual([forwardsPerNodeMax, forwardsPerNodeMax, rest]);
    expect(forward("n3")).toMatchObject({ code: "resource-exhausted" });
    for (let count = 0; count < exchangesPerNodeMax; count += 1) open("n2");
    expect(broker.load.used).toBe(2 * exchangesPerNodeMax);
  });

  test("beyond the per-node and swarm-wide limits", () => {
    for (let count = 0; count < exchangesPerNodeMax; count += 1) open();
    expect(() => open()).toThrow(
      /^resource-exhausted: node host-n1 .* limit of 100 concurrent engine requests/,
    );
    for (let node = 3; broker.load.used < exchangesMax; node += 1) {
      harness.create("node", aSwarmdNode(`n${node}`));
      for (let count = 0; count < exchangesPerNodeMax; count += 1) open(`n${node}`);
    }
    expect(() => open("n2")).toThrow(
      /^resource-exhausted: the swarm has reached its limit of 500 /,
    );
  });
});
