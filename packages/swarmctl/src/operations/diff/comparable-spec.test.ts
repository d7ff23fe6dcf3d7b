import { describe, expect, test } from "vitest";
import { aSpec } from "../../testing/stack-builders.ts";
import { toComparable } from "./comparable-spec.ts";

const bind = { type: "BIND", source: "/srv", target: "/srv" } as const;
const seconds = (count: number) => ({ seconds: count, nanos: 0 });

describe("equivalent specs", () => {
  test.each([
    ["a default, and silence", { task: { restart: { condition: "ANY", delay: seconds(5) } } }, {}],
    ["parts that are empty, and none", { task: { placement: {}, resources: {} } }, {}],
    ["a usual pause before a kill", { task: { container: { stopGracePeriod: seconds(10) } } }, {}],
    [
      "networks and names in another order",
      { task: { networks: [{ target: "a", aliases: ["x", "y"] }, { target: "b" }] } },
      { task: { networks: [{ target: "b" }, { target: "a", aliases: ["y", "x"] }] } },
    ],
    [
      "a dir that is made if need be, and one that is there",
      { task: { container: { mounts: [{ ...bind, bindOptions: { createmountpoint: true } }] } } },
      { task: { container: { mounts: [bind] } } },
    ],
    [
      "other credentials",
      { task: { container: { pullOptions: { registryAuth: "new" } } } },
      { task: { container: { pullOptions: { registryAuth: "old" } } } },
    ],
  ] as const)("%s", (_, one, other) => {
    expect(toComparable(aSpec(one))).toEqual(toComparable(aSpec(other)));
  });
});

describe("values that differ from unset", () => {
  test.each([
    ["no task", { replicated: { replicas: 0 } }],
    ["all tasks at once", { update: { parallelism: 0 } }],
    ["no pause", { task: { restart: { condition: "ANY", delay: seconds(0) } } }],
    ["no init", { task: { container: { init: { value: false } } } }],
    ["no swap", { task: { resources: { swapBytes: { value: 0 } } } }],
    ["no command of the image's", { task: { container: { command: [""] } } }],
    ["a label without a value", { annotations: { name: "shop_web", labels: { public: "" } } }],
    ["a container's label without a value", { task: { container: { labels: { public: "" } } } }],
    ["a log option without a value", { task: { logDriver: { options: { compress: "" } } } }],
  ] as const)("%s", (_, parts) => {
    expect(toComparable(aSpec(parts))).not.toEqual(toComparable(aSpec()));
  });
});
