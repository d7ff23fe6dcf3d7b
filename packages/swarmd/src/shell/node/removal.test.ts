import { beforeEach, expect, test } from "vitest";
import { silentLogger } from "../base/log.ts";
import { Removal } from "./removal.ts";

let steps: string[];
/** The managers that have the node on their list. */
let sure: readonly string[];

beforeEach(() => {
  steps = [];
  sure = [];
});

function createRemoval(): Removal {
  return new Removal({
    nodeId: "node1",
    log: silentLogger,
    managers: () => ["one", "two"],
    isRemovedBy: async (address) => sure.includes(address),
    endTasks: async () => {
      steps.push("tasks end");
    },
    fatal: (error) => {
      steps.push(error.message);
    },
  });
}

test("a node that no manager lists as removed keeps its tasks", async () => {
  expect(await createRemoval().judge()).toBe(false);
  expect(steps).toEqual([]);
});

test("a removed node stops its tasks first, and then exits once", async () => {
  sure = ["two"];
  const removal = createRemoval();
  expect(await Promise.all([removal.judge(), removal.judge()])).toEqual([true, true]);
  expect(steps).toEqual(["tasks end", expect.stringContaining("(node1) was removed from")]);
});

test("a node that leaves stops its tasks once, and the caller exits the process", async () => {
  sure = ["one"];
  const removal = createRemoval();
  expect(await Promise.all([removal.leave(), removal.leave()])).toEqual([true, false]);
  // By now the swarm may have removed it, too.
  expect(await removal.judge()).toBe(true);
  expect(steps).toEqual(["tasks end"]);
});
