// A manager that knows nothing of homes would start a task on a node that lacks the project's files.
import { expect, test } from "vitest";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { findDowngradeObstacles } from "../../../packages/swarmctl/src/hosts/up/downgrade.ts";
import { Hosts, server, web } from "./directory-hosts.ts";

const others = leaderFeatures.filter((it) => it !== "directories");
const pinned = "deploy: {placement: {constraints: [node.hostname == node-2]}}";

async function withNode(features: readonly string[]): Promise<Hosts> {
  const hosts = new Hosts();
  hosts.addNode({ id: "old", engineLabels: { "swarmkit.ts.features": features.join() } });
  await hosts.wait(10_000);
  return hosts;
}

test("a node without homes is promoted only with consent while a service needs its home", async () => {
  const hosts = await withNode(others);
  await hosts.ctl("stack deploy", web("./data"));
  expect(await hosts.ctl("node promote old", "", server, 1)).toContain(
    "cannot promote old, which does not support stack homes (used by service shop_web)",
  );
  expect(hosts.view.get("node", "old")?.spec.desiredRole).toBe("WORKER");
  await hosts.ctl("cluster update --allow-mixed-managers");
  expect(await hosts.ctl("node promote old")).toContain("does not support stack homes");
});

test.each([
  ["has the feature", [...others, "directories"], web("./data")],
  ["is not needed for an absolute path", others, web("/srv/data")],
  ["cannot move a service that only its home can run", others, web("./data", pinned)],
])("a node is promoted without a warning if it %s", async (_, features, compose) => {
  const hosts = await withNode(features);
  await hosts.ctl("stack deploy", compose);
  expect(await hosts.ctl("node promote old")).not.toContain("does not support");
});

test("beside such a manager, a deployment that needs a home needs consent", async () => {
  const hosts = await withNode(others);
  await hosts.ctl("node promote old");
  const risk = "manager old would not keep it on node-2";
  expect(await hosts.ctl("stack deploy", web("./data"), server, 1)).toContain(risk);
  await hosts.ctl("cluster update --allow-mixed-managers");
  expect(await hosts.ctl("stack deploy", web("./data"))).toContain(risk);
});

test("a manager is not downgraded to 0.4.0 while a service needs its home", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  const plan = { role: "manager", host: { settings: [], wanted: { name: "node-1" } } };
  expect(findDowngradeObstacles(plan, "0.5.0", hosts.view)).toEqual([]);
  expect(findDowngradeObstacles(plan, "0.4.0", hosts.view)).toMatchObject([
    { why: expect.stringContaining("does not support stack homes") },
  ]);
});

test("safe defaults are refused while a worker runs an earlier release, and name a Docker node", async () => {
  const hosts = new Hosts();
  hosts.addNode({ id: "old", engineLabels: { "swarmkit.ts.version": "0.5.0" } });
  hosts.addNode({ id: "docker" });
  await hosts.wait(10_000);
  expect(await hosts.ctl("cluster update --defaults safe", "", server, 1)).toContain(
    "anonymous volumes end with their task: old",
  );
  await hosts.ctl("node rm --force old");
  expect(await hosts.ctl("cluster update --defaults safe")).toMatch(
    /anonymous volumes still end with their task on .*docker/,
  );
});
