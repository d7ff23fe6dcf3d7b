import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { hasStoppingPredecessor } from "./predecessors.ts";

function aWriter(name, source, isPod) {
  const labels = isPod ? { "swarmkit.ts.pod": "" } : {};
  const spec = { container: { labels, mounts: [{ type: "VOLUME", source, target: "/data" }] } };
  return aTask({
    serviceId: name,
    serviceAnnotations: { name },
    spec,
    status: { state: "RUNNING" },
  });
}

test.each([
  [true, false],
  [false, true],
  [false, false],
])("another service's stopping writer delays a start only if one is a pod (%s, %s)", (from, to) => {
  const waits = (source, isRemoving) =>
    hasStoppingPredecessor(aWriter("new", "data", to), [
      { isRemoving, task: aWriter("old", source, from) },
    ]);
  expect([waits("data", true), waits("data", false), waits("other", true)]).toEqual([
    from || to,
    false,
    false,
  ]);
});

test.each([
  [1, true],
  [2, false],
])("a stopping task of slot 1 delays the start of slot %i: %s", (slot, waits) => {
  const old = { ...aWriter("db", "data", false), slot: 1, desiredState: "SHUTDOWN" };
  const task = { ...aWriter("db", "data", false), slot };
  expect(hasStoppingPredecessor(task, [{ isRemoving: false, task: old }])).toBe(waits);
});
