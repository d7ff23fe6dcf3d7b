import { expect, it } from "vitest";
import { onA, Swarm } from "./healing-world.ts";

it.each([
  ["cpu", { task: { ...onA, resources: { limits: { nanoCpus: 1e9 } } } }],
  ["memory", { task: { ...onA, resources: { limits: { memoryBytes: 2 ** 30 } } } }],
  ["pids", { task: onA, container: { pidsLimit: 100 } }],
  [
    "swap",
    { task: { ...onA, resources: { limits: { memoryBytes: 2 ** 30 }, swapBytes: { value: 0 } } } },
  ],
  ["swappiness", { task: { ...onA, resources: { memorySwappiness: { value: 0 } } } }],
])("a %s limit is reported only while the task's node discards it", (limit, options) => {
  const swarm = new Swarm();
  const discard = (id, limits) =>
    swarm.describe(id, (engine) => ({
      ...engine,
      labels: { ...engine.labels, "swarmkit.ts.discarded-limits": limits },
    }));
  swarm.create("web", options);
  swarm.create("plain", { task: onA });
  discard("b", limit);
  expect(swarm.problems()).toEqual([]);
  discard("a", `later,${limit}`);
  expect(swarm.problems()).toEqual(["A resource limit of web has no effect"]);
});
