import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { reportedLabels } from "../labels.ts";
import { findNodeProblem } from "./node-problem.ts";

test.each(["REACHABLE", "UNREACHABLE"])(
  "a manager that is %s reports its full disk first",
  (reachability) => {
    const node = getCodec("Node").create({
      id: "a",
      spec: { membership: "ACCEPTED" },
      status: { state: "READY" },
      managerStatus: { reachability },
      description: { engine: { labels: { [reportedLabels.pressure]: "disk" } } },
    });
    expect(findNodeProblem(node).reasons[0].why).toBe("it is low on disk space");
  },
);

test.each([
  ["MANAGER", "192.0.2.1", "192.0.2.1", /node demote old', and then .* remove --force old'/],
  ["MANAGER", "192.0.2.1", "192.0.2.2", /check that swarmd is running/],
  ["MANAGER", "127.0.0.1", "127.0.0.1", /check that swarmd is running/],
  ["WORKER", "192.0.2.1", "192.0.2.1", /check that swarmd is running/],
])("a %s at %s is down, and another host has joined at %s", (desiredRole, addr, next, remedy) => {
  const create = (id: string, seconds: number, status: object) =>
    getCodec("Node").create({
      id,
      meta: { createdAt: { seconds } },
      spec: { membership: "ACCEPTED", desiredRole },
      description: { hostname: id },
      status,
    });
  const old = create("old", 1, { state: "DOWN", addr });
  const nodes = new Map([["new", create("new", 2, { state: "READY", addr: next })]]);
  expect(findNodeProblem(old, new Map(), nodes).reasons).toEqual([
    { why: expect.any(String), remedy: expect.stringMatching(remedy) },
  ]);
});
