import * as fc from "fast-check";
import { expect, test } from "vitest";
import { withdrawFromBalancers, withdrawFromMesh } from "./withdraw-backends.ts";

test("a withdrawal adds no backend, leaves one at least, and keeps each with its port", async () => {
  const numbers = fc.subarray([1, 2, 3, 4]);
  const network = (all: number[]) => ({
    balancers: [{ address: "vip", targets: all.map(String) }],
  });
  const mesh = (all: number[]) => ({
    ports: [{ protocol: "tcp", published: 80, tasks: all.map(String), targets: all }],
  });
  const property = fc.property(numbers, numbers, (before, after) => {
    const common = [...new Set(before).intersection(new Set(after))];
    const kept = common.length > 0 ? common : before;
    expect(withdrawFromBalancers(network(before), network(after))).toEqual(network(kept));
    expect(withdrawFromMesh(mesh(before), mesh(after))).toEqual(mesh(kept));
  });
  await fc.assert(property, { seed: 1 });
});
