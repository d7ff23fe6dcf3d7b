import { getCodec } from "@swarmkit/proto";
import { isIsolated, isolationFeature, withIsolation } from "@swarmkit/spec/gateway";
import { reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { newGatewaySpec } from "./gateway-spec.ts";
import { applyIsolation, describeGap } from "./isolation.ts";

const spec = newGatewaySpec("net");
const user = (target: string) =>
  getCodec("Service").create({ spec: { task: { networks: [{ target }] } } });

test.each([
  ["a new gateway", {}, [user("other")], true],
  ["a new gateway on a network in use", {}, [user("net")], false],
  ["a new gateway with --isolate=false", { isolate: false }, [], false],
  ["an existing gateway", { old: { spec } }, [], false],
  ["an existing gateway with --isolate", { old: { spec }, isolate: true }, [user("net")], true],
  ["an isolated gateway", { old: { spec: withIsolation(spec, true) } }, [user("net")], true],
  ["a disabled gateway", { lastSettings: { isolated: false } }, [], false],
  ["a disabled, isolated gateway", { lastSettings: { isolated: true } }, [user("net")], true],
])("the isolation of %s", async (_, choice, services, expected) => {
  const client = { call: async () => ({ services, tasks: [], nodes: [] }) };
  const result = await applyIsolation({ client, report: () => undefined }, spec, choice);
  expect(isIsolated(result)).toBe(expected);
});

test("nodes that cannot enforce isolation are named", () => {
  const aNode = (hostname: string, role: string, features: string) =>
    getCodec("Node").create({
      role,
      description: { hostname, engine: { labels: { [reportedLabels.features]: features } } },
    });
  const current = aNode("new", "MANAGER", `usage,${isolationFeature}`);
  expect(describeGap([current])).toBeUndefined();
  expect(describeGap([current, aNode("old", "WORKER", "usage")])).toMatch(/on old \(.*\)$/);
  expect(describeGap([current, aNode("old", "MANAGER", "")])).toMatch(/on old .* any node/);
});
