import fc from "fast-check";
import { expect, test } from "vitest";
import { aMapOf, aNodePlace, aTaskPlace } from "../../testing/endpoint-world.ts";
import {
  chooseProbedNodes,
  disconnectScript,
  SilenceTracker,
  silentRoundsMax,
} from "./silent-nodes.ts";

test("a gateway probes only the other nodes that have tasks behind it", () => {
  const nodes = ["own", "busy", "edge"];
  const endpoints = [
    ...nodes.map((id, index) => aNodePlace(id, `10.0.1.${index + 2}/24`)),
    ...nodes.map((nodeId) => aTaskPlace({ taskId: `p-${nodeId}`, serviceId: "gateway", nodeId })),
    aTaskPlace({ taskId: "t1", nodeId: "own" }),
    aTaskPlace({ taskId: "t2", nodeId: "busy", state: "DRAINING" }),
  ];
  const proxy = { networkId: "x1", serviceId: "gateway", nodeId: "own" };
  expect([...chooseProbedNodes(aMapOf({ endpoints }), proxy)]).toEqual([["busy", "10.0.1.3"]]);
});

test("a node is silent exactly if it has answered, but not in the latest rounds", () => {
  // An answer, a missed round, or a round in which the node has no task.
  const history = fc.string({
    unit: fc.constantFrom(..."aa........x"),
    maxLength: 30,
    size: "max",
  });
  const property = fc.property(history, (rounds) => {
    const tracker = new SilenceTracker();
    for (const round of rounds) {
      const probed = new Map(round === "x" ? [] : [["n1", "10.0.1.3"]]);
      tracker.note(probed, new Set(round === "a" ? ["10.0.1.3"] : ["10.0.1.4"]));
    }
    const isSilent = new RegExp(`a\\.{${silentRoundsMax},}$`).test(rounds);
    expect(tracker.silentNodeIds).toEqual(isSilent ? ["n1"] : []);
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

test("no connection is aborted unless an address selects it, and no other text reaches the shell", () => {
  expect(disconnectScript(["$(reboot)", ""])).not.toMatch(/ss |reboot/);
  expect(disconnectScript(["10.0.1.3", "'", "10.0.1.4"])).toContain(
    "'dst 10.0.1.3 or dst 10.0.1.4'",
  );
});
