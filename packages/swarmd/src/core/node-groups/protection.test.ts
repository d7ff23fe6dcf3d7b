import { reportedLabels } from "@swarmkit/spec/labels";
import {
  blankMarker,
  containerRecords,
  copyRecords,
  locationRecords,
} from "@swarmkit/spec/records";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { newMachine } from "../records/node-groups.ts";
import { putRecord } from "../records/records.ts";
import { Draft } from "../store/draft.ts";
import { createRoot } from "../store/root.ts";
import { Protection } from "./protection.ts";

const description = {
  hostname: "web-1",
  engine: { labels: { [reportedLabels.version]: "1.0.0" } },
};
const node = aNode({ id: "n1", description, status: { state: "DOWN", addr: "10.0.0.1" } });

function ask(fill, question) {
  let answer: string | undefined;
  new Draft(createRoot(), { index: 1, now: 0 }).run((tx) => {
    fill(tx);
    answer = question(new Protection(tx));
  });
  return answer;
}

const copies =
  (...all) =>
  (tx) => {
    for (const [nodeId, state, generation, presence = "reported"] of all) {
      tx.create("node", aNode({ id: nodeId, description: { hostname: nodeId } }));
      putRecord(tx, copyRecords, `db/${nodeId}`, {
        ...blankMarker,
        name: "db",
        dataId: "d",
        nodeId,
        state,
        generation,
        presence,
      });
    }
  };
const otherNode = (fields) => (tx) => tx.create("node", aNode({ id: "n2", ...fields }));
const dataReason = "has the data of volume db";

test.each([
  ["the current copy", copies(["n1", "current", 1]), dataReason],
  ["a reserved copy", copies(["n1", "blank", 1, "reserved"]), dataReason],
  ["an outdated copy", copies(["n1", "outdated", 1], ["n2", "current", 2]), undefined],
  ["the last, outdated copy", copies(["n1", "outdated", 1]), dataReason],
  ["a discarded copy", copies(["n1", "discarded", 1], ["n2", "current", 2]), dataReason],
  ["a removed volume", copies(["n1", "current", 1, "missing"]), undefined],
  ["an NFS volume", copies(["n1", "remote", 0]), undefined],
  [
    "a container",
    (tx) => putRecord(tx, containerRecords, "c", { name: "c", node: "n1" }),
    "has the standalone container c",
  ],
  [
    "an unreported volume",
    (tx) => putRecord(tx, locationRecords, "db", { nodes: ["n1"] }),
    "may have the data of volume db",
  ],
  ["a newer node's hostname", otherNode({ description }), "may have rejoined as node n2"],
  ["a newer node's address", otherNode({ status: node.status }), "may have rejoined as node n2"],
  ["an unrelated newer node", otherNode({ status: { addr: "10.0.0.2" } }), undefined],
])("a lost node with %s", (_, fill, reason) => {
  const machine = { ...newMachine, node: { ...node, meta: {} } };
  expect(ask(fill, (protection) => protection.explain(machine)?.why)).toBe(reason);
});

test("a machine that has joined with another token is not deleted as one that never joined", () => {
  const machine = { ...newMachine, name: "web-1" };
  expect(
    ask(otherNode({ description }), (protection) => protection.explain(machine)?.why),
  ).toContain("has joined");
});

test.each([
  [{ replicated: { replicas: 1 } }, true],
  [{ replicated: { replicas: 1 }, update: { order: "START_FIRST" } }, false],
  [{ replicated: { replicas: 2 }, update: { parallelism: 1 } }, false],
  [{ replicated: { replicas: 2 }, update: { parallelism: 0 } }, true],
  [{ global: {} }, false],
  [{ replicatedJob: {} }, true],
])("a task of %j keeps its node from autoscaling: %s", (spec, isKept) => {
  const fill = (tx) => {
    tx.create("service", aService({ id: "s1", spec }));
    tx.create("task", aTask({ serviceId: "s1", nodeId: "n1" }));
  };
  expect(ask(fill, (protection) => protection.explainDisruption(node)) !== undefined).toBe(isKept);
});

test.each([
  ["only a host with another member", ["n2"], "READY", true],
  ["a free host", ["n2", "n3"], "READY", false],
  ["no other host, if the node is lost", ["n2"], "DOWN", false],
])("a node whose cluster member has %s", (_, others, state, isKept) => {
  const own = { ...node, meta: {}, status: { state, addr: "", message: "" } };
  const annotations = { name: "zoo", labels: { "swarmkit.ts.cluster": "zoo" } };
  const fill = (tx) => {
    for (const id of others) tx.create("node", aNode({ id, status: { state: "READY" } }));
    tx.create("service", aService({ id: "s", spec: { annotations, replicated: { replicas: 2 } } }));
    for (const slot of [1, 2])
      tx.create(
        "task",
        aTask({
          id: `t${slot}`,
          serviceId: "s",
          slot,
          nodeId: `n${slot}`,
          desiredState: "RUNNING",
        }),
      );
  };
  const why = ask(fill, (protection) => protection.explain({ ...newMachine, node: own })?.why);
  expect(why?.startsWith("has zoo.1") ?? false).toBe(isKept);
});
