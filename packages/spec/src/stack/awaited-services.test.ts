import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { type AwaitedService, awaitedServicesOf, formatAwaited } from "./awaited-services.ts";

const services: readonly AwaitedService[] = [
  { name: "shop_db", condition: "healthy", state: "0 of 1 tasks run" },
  { name: "shop_cache", condition: "started", state: "0 of 2 tasks have started" },
  { name: "shop_init", condition: "completed", state: "not all of its 3 tasks have" },
];

function waiting(err: string): Pick<Task, "status"> {
  return getCodec("Task").create({ status: { state: "PENDING", err } });
}

test("the services that a task waits for round-trip", () => {
  const text = formatAwaited(services);
  expect(text).toBe(
    "waits for shop_db to be healthy: 0 of 1 tasks run; " +
      "waits for shop_cache to start: 0 of 2 tasks have started; " +
      "waits for shop_init to complete: not all of its 3 tasks have",
  );
  expect(awaitedServicesOf(waiting(text))).toEqual(services);
});

test("a long list of services is truncated", () => {
  const text = formatAwaited([...services, ...services]);
  expect(text).toMatch(/; waits for 3 more services$/);
  expect(awaitedServicesOf(waiting(text))).toEqual(services);
});

test("a task that is not waiting for a service yields an empty list", () => {
  expect(awaitedServicesOf(waiting("no suitable node"))).toEqual([]);
  expect(awaitedServicesOf(waiting(""))).toEqual([]);
});
