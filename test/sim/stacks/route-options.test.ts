// Deploys Compose files with routes against a real leader.
import { describe, expect, test } from "vitest";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import { GatewaySwarm } from "./gateway-swarm.ts";

test("the users of a route can come from a file, and change with it", async () => {
  const swarm = await GatewaySwarm.start();
  const routes = { web: "a.test:80 auth=staff" };
  expect(await swarm.deployRoutes(routes)).toMatchObject({ exitCode: 0 });
  const other = `bob:$2y$05$${"b".repeat(53)}`;
  expect(await swarm.deployRoutes(routes, other)).toMatchObject({ exitCode: 0 });
  expect((await swarm.deployRoutes(routes, "bob:plain")).stderr).toContain("has no bcrypt");
});

test("with an older manager, a restricted path moves only while its host's shorter route is as restricted", async () => {
  const swarm = await GatewaySwarm.start();
  const engine = { labels: { "swarmkit.ts.features": "route-options" } };
  swarm.swarm.write((tx) =>
    succeed(
      tx.create(
        "node",
        aNode({
          id: "older",
          role: "MANAGER",
          spec: { availability: "DRAIN" },
          description: { engine },
        }),
      ),
    ),
  );
  const [open, closed, admin] = ["a.test:80", "a.test:80 auth=staff", "a.test/admin:80 auth=staff"];
  await swarm.deployRoutes({ web: `${open},${admin}` });
  expect(await swarm.deployRoutes({ web: open, admin })).toMatchObject({
    exitCode: 1,
    writes: [],
    stderr: expect.stringContaining("first deploy the same options on a.test"),
  });
  for (const routes of [
    { web: `${closed},${admin}` },
    { web: closed, admin },
    { web: open, admin },
  ])
    expect(await swarm.deployRoutes(routes)).toMatchObject({ exitCode: 0 });
  expect(await swarm.run({ line: "stack rollback --yes --to 1 shop" })).toMatchObject({
    exitCode: 1,
    writes: [],
    stderr: expect.stringContaining("restricted route a.test/admin: while it moves"),
  });
});

test("a guarded host does not move behind a hook while an open wildcard would take it", async () => {
  const swarm = await GatewaySwarm.start();
  const guarded = "x.a.test:80 forward-auth=auth.a.test";
  const open = "*.a.test:80,auth.a.test:80";
  await swarm.deployRoutes({ web: `${open},${guarded}` });
  const routed = (text) => ({ image: "app:1", deploy: { labels: { "swarmkit.ts.routes": text } } });
  const admin = { ...routed(guarded), "x-pre_deploy": { command: ["migrate"] } };
  const files = { "compose.yaml": JSON.stringify({ services: { web: routed(open), admin } }) };
  expect(await swarm.run({ line: "stack deploy --resolve-image never shop", files })).toMatchObject(
    {
      exitCode: 1,
      stderr: expect.stringContaining("route *.a.test would serve its requests"),
    },
  );
});

test("the plan and status say why a guarded route admits nobody", async () => {
  const swarm = await GatewaySwarm.start();
  const app = "a.test:80 forward-auth=auth.test/check";
  const status = async () => (await swarm.run({ line: "status" })).stdout;
  for (const [auth, why] of [
    ["auth.test:80", "no service has the route auth.test/check"],
    ["auth.test/check:80 auth=staff", "the route auth.test/check is restricted itself"],
  ]) {
    const { exitCode, stderr, stdout } = await swarm.deployRoutes({ app, auth });
    expect([exitCode, stdout + stderr]).toEqual([0, expect.stringContaining(why)]);
    expect(await status()).toContain(why);
  }
  const { stderr, stdout } = await swarm.deployRoutes({ app, auth: "auth.test/check:80" });
  expect(stdout + stderr + (await status())).not.toContain("nobody");
  await swarm.ctl("service scale shop_auth=0");
  expect(await status()).toContain("service shop_auth, has no healthy task");
  const remove = async (line) => JSON.stringify(await swarm.run({ line }));
  expect(await remove("service rm shop_auth")).toContain("admits nobody to shop_app");
  await swarm.deployRoutes({ app, auth: "auth.test/check:80" });
  expect(await remove("stack rm shop")).not.toContain("nobody");
});

test("a deployment and each rollback name the restrictions that they lift", async () => {
  const swarm = await GatewaySwarm.start();
  const open = { app: "a.test:80" };
  const guarded = { app: "a.test:80,a.test/x/y:80 auth=staff" };
  const warning = "more clients can reach a.test/x/y (auth)";
  const outputOf = async (result) => JSON.stringify(await result);
  for (const lift of [
    () => swarm.run({ line: "service rollback shop_app" }),
    () => swarm.run({ line: "stack rollback shop" }),
    () => swarm.deployRoutes(open),
  ]) {
    await swarm.deployRoutes(open);
    expect(await outputOf(swarm.deployRoutes(guarded))).not.toContain("more clients");
    expect(await outputOf(lift())).toContain(warning);
  }
  await swarm.deployRoutes(guarded);
  const moved = { ...open, other: "a.test/x/y:80" };
  expect(await outputOf(swarm.deployRoutes(moved))).toContain(warning);
});

const claims = {
  route: { labels: { "swarmkit.ts.routes": "a.test:80" } },
  port: { ports: ["80:80"] },
  address: { networks: { default: { ipv4_address: "10.9.0.220" } } },
  alias: { networks: { default: { aliases: ["app"] } } },
};

describe.each(
  Object.keys(claims).flatMap((name) => [
    [name, 0],
    [name, 1],
  ]),
)("a hook runs once if its service takes over one %s, with %i canaries,", (name, canaries) => {
  const app = (version, { labels, ...more } = {}) => ({
    image: `app:${version}`,
    "x-pre_deploy": { command: ["migrate"] },
    deploy: { labels: { ...labels, "swarmkit.ts.update-canary": String(canaries) } },
    ...more,
  });
  const [old, next] = [app(1, claims[name]), app(2, claims[name])];

  // A canary's old version keeps what it has, and an address needs its owner's update first.
  const moves = [
    ["from a service that stays", { old }, { next, old: app(1) }],
    ["from a service that is updated", { old }, { old: app(2), next }],
  ].slice(name === "address" ? 1 : 0);

  test.each([
    ["in a rename", { old }, { next }],
    ["from a pruned service", { old, next: app(1) }, { next }],
    ...(canaries === 0 ? moves : []),
    ["before another hook", { old }, { next, api: { ...app(2), depends_on: ["next"] } }],
  ])("%s", async (_, before, after) => {
    const swarm = await GatewaySwarm.start();
    const networks = { default: { ipam: { config: [{ subnet: "10.9.0.0/24" }] } } };
    const run = (line, services) =>
      swarm.ctl(`stack ${line} shop`, { "compose.yaml": JSON.stringify({ services, networks }) });
    await run("deploy", before);
    const servingByHook = new Map();
    swarm.onStep = () => {
      const tasks = swarm.view.find("task", { by: "all" });
      const isServing = tasks.some(
        (it) => it.serviceAnnotations.name === "shop_old" && it.desiredState === "RUNNING",
      );
      for (const { id, serviceAnnotations, spec } of tasks)
        if (
          serviceAnnotations.name.startsWith("shop_next-") &&
          spec.container.image === "app:2" &&
          !servingByHook.has(id)
        )
          servingByHook.set(id, isServing);
    };
    await run("deploy --prune", after);
    expect(swarm.images("shop_next")).toBe("app:2");
    // A service that another hook needs is deployed completely, which removes its competitor first.
    expect([...servingByHook.values()]).toEqual([after.api === undefined || name === "alias"]);
    await run("diff --prune", after);
    await run("rollback -y");
    expect([swarm.images("shop_old"), servingByHook.size]).toEqual(["app:1", 1]);
  });
});
