// Services that their stack's home does not bind stay with their own copies of its directories.
import { expect, test } from "vitest";
import { findHostData } from "../../../packages/swarmd/src/core/node-groups/protection.ts";
import { Hosts, server, web } from "./directory-hosts.ts";

const placed = (placement: string, more = "") =>
  web("./data", `deploy: {placement: {${placement}}, ${more}}`);

/** The data has moved from node-2 to node-3, and the service may run anywhere. */
async function afterMove(): Promise<Hosts> {
  const hosts = new Hosts();
  hosts.copyTo("node-3", "/srv/shop/data");
  for (const placement of ["", "constraints: [node.hostname==node-3]", ""]) {
    await hosts.ctl("stack deploy", placed(placement));
    await hosts.writeFiles("/srv/shop/data");
  }
  hosts.seen.clear();
  return hosts;
}

test.each(["occupied", "removed"])(
  "a task waits for its copy on a node that is %s",
  async (state) => {
    const hosts = await afterMove();
    const port = "mode=host,published=80,target=80";
    if (state === "removed") {
      await hosts.setPower("node-3", false);
      hosts.swarm.removeNode("node-3");
    } else {
      await hosts.ctl(
        `service create --name rival --constraint node.id==node-3 --publish ${port} web`,
      );
      await hosts.ctl(`service update -d shop_web --publish-add ${port}`);
    }
    await hosts.wait(120_000);
    expect([...hosts.seen]).toEqual([]);
    expect(await hosts.ctl("task why shop_web")).toMatch(/service move shop_web.1 \w+ --no-copy/);
    await hosts.ctl("service move shop_web.1 node-2 --no-copy");
    expect([...hosts.seen]).toEqual(["node-2:/srv/shop/data"]);
  },
);

test.each([
  placed("max_replicas_per_node: 1", "replicas: 3"),
  web("./data", "deploy: {replicas: 3}, ports: [{mode: host, published: 80, target: 80}]"),
])("new replicas that cannot share the moved copy get their own (%#)", async (compose) => {
  const hosts = await afterMove();
  await hosts.ctl("stack deploy", compose.replace("replicas: 3", "replicas: 1"));
  expect(await hosts.ctl("stack deploy", compose, server, 1)).toContain("outdated copy on node-2");
  await hosts.ctl("stack deploy --lenient", compose);
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"]);
});

test("a new limit spreads replicas that have shared a copy", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", placed("", "replicas: 2"));
  await hosts.writeFiles("/srv/shop/data");
  for (const node of ["node-1", "node-3"]) hosts.copyTo(node, "/srv/shop/data");
  await hosts.ctl("stack deploy", placed("max_replicas_per_node: 1", "replicas: 2"));
  // A change of placement alone replaces no task.
  await hosts.ctl("service update --force shop_web");
  expect(new Set(hosts.runningOn).size).toBe(2);
});

test("a typed constraint does not return to an outdated copy", async () => {
  const hosts = await afterMove();
  const line = "service update shop_web --constraint-add node.hostname==node-2";
  expect(await hosts.ctl(line, "", server, 1)).toContain("has moved to node-3");
});

test("a copy outside the home protects its machine until the user gives it up", async () => {
  const hosts = await afterMove();
  for (const line of ["service scale shop_web=0", "stack rm shop", "node drain node-3"]) {
    expect(findHostData(hosts.view, "node-3")).toContain("/srv/shop/data");
    await hosts.ctl(line);
  }
  expect(findHostData(hosts.view, "node-3")).toBeUndefined();
});
