import { expect, test } from "vitest";
import { aSpec } from "../testing/stack-builders.ts";
import { keepEquivalent } from "./keep-equivalent.ts";

/** Writes out what the other leaves to defaults. */
const before = aSpec({
  task: {
    container: {
      stopGracePeriod: { seconds: 10, nanos: 0 },
      dnsConfig: {},
      pullOptions: { registryAuth: "old" },
    },
    restart: { condition: "ANY", delay: { seconds: 5, nanos: 0 } },
    placement: {},
  },
});

test("a task that means what it did stays to the letter", () => {
  expect(keepEquivalent(before, aSpec())).toBe(before.task);
});

test("what is new comes beside what stays", () => {
  const container = { user: "web", pullOptions: { registryAuth: "new" } };
  const after = aSpec({ task: { container, restart: { condition: "NONE" } } });
  expect(keepEquivalent(before, after)).toEqual({
    ...before.task,
    restart: after.task.restart,
    container: { ...before.task.container, user: "web", pullOptions: { registryAuth: "new" } },
  });
});
