import { expect, test } from "vitest";
import { recommend, type Situation } from "./recommend.ts";

const autoscale = { min: 2, max: 20, cpu: 50, memory: 80, stabilizationMs: 0, warmupMs: 0 };

function using(count: number, cpu: number, memory = 0): Pick<Situation, "measured"> {
  return {
    measured: Array.from({ length: count }, () => ({
      nanoCpus: cpu / 100,
      memoryBytes: memory / 100,
    })),
  };
}

test.each<[string, Partial<Situation>, number, string]>([
  ["usage slightly above the target changes nothing", using(6, 54), 6, "active"],
  [
    "usage slightly below the target changes nothing",
    { ...using(20, 46), replicas: 20 },
    20,
    "active",
  ],
  ["replicas grow in proportion to usage", using(6, 75), 9, "waiting"],
  ["one step at most doubles the replicas", using(6, 900), 12, "waiting"],
  [
    "one step can add four replicas to a small service",
    { ...using(2, 900), replicas: 2 },
    6,
    "waiting",
  ],
  ["the maximum is reported", { ...using(20, 90), replicas: 20 }, 20, "limited"],
  ["an idle service keeps the minimum", using(6, 0), 2, "active"],
  ["the resource that needs more replicas decides", using(6, 10, 120), 9, "waiting"],
  ["new tasks count as idle for growth", { ...using(3, 100), warmingCount: 3 }, 6, "waiting"],
  ["new tasks count as busy for shrinking", { ...using(3, 10), warmingCount: 3 }, 4, "active"],
  [
    "an overloaded service with failed tasks does not shrink",
    { ...using(1, 100), warmingCount: 2 },
    6,
    "waiting",
  ],
  ["one missing task prevents shrinking", { ...using(5, 0), missing: ["down"] }, 6, "no-metrics"],
  [
    "the measured tasks alone can justify growth",
    { ...using(5, 80), missing: ["down"] },
    8,
    "no-metrics",
  ],
  ["a service without running tasks keeps its count", using(0, 0), 6, "waiting"],
  ["a failing version gets no more replicas", { ...using(5, 100), update: "failed" }, 6, "limited"],
  [
    "a failed update with stable tasks allows growth",
    { ...using(6, 75), update: "failed" },
    9,
    "waiting",
  ],
])("%s", (_, parts, replicas, state) => {
  const base: Situation = {
    autoscale,
    replicas: 6,
    update: "none",
    measured: [],
    missing: [],
    warmingCount: 0,
    unscheduledCount: 0,
  };
  expect(recommend({ ...base, ...parts })).toMatchObject({ replicas, status: { state } });
});
