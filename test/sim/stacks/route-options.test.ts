// Deploys Compose files with restricted routes against a real leader.
import { expect, test } from "vitest";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { Swarm } from "./user-swarm.ts";

class GatewaySwarm extends Swarm {
  static async start() {
    const swarm = new GatewaySwarm(1, [{ id: "node-1" }]);
    await swarm.ctl("network create --driver overlay swarmkit-gateway");
    const annotations = { name: "swarmkit-gateway", labels: { "swarmkit.ts.gateway": "true" } };
    const gateway = aService({ id: "gateway", spec: { annotations, replicated: { replicas: 0 } } });
    swarm.swarm.write((tx) => succeed(tx.create("service", gateway)));
    swarm.advance(1000);
    return swarm;
  }

  extendHandlers(handlers) {
    return { ...handlers, GetGateway: () => ({}) };
  }

  deployRoutes(routes, users = `ann:$2y$05$${"a".repeat(53)}\n`) {
    const services = Object.entries(routes).map(([name, text]) => [
      name,
      { image: "app:1", secrets: ["staff"], deploy: { labels: { "swarmkit.ts.routes": text } } },
    ]);
    const file = { services: Object.fromEntries(services), secrets: { staff: { file: "users" } } };
    const files = { "compose.yaml": JSON.stringify(file), users };
    return this.run({ line: "stack deploy --resolve-image never shop", files });
  }
}

test("the users of a route can come from a file, and change with it", async () => {
  const swarm = await GatewaySwarm.start();
  const routes = { web: "a.test:80 auth=staff" };
  expect(await swarm.deployRoutes(routes)).toMatchObject({ exitCode: 0 });
  const other = `bob:$2y$05$${"b".repeat(53)}`;
  expect(await swarm.deployRoutes(routes, other)).toMatchObject({ exitCode: 0 });
  expect((await swarm.deployRoutes(routes, "bob:plain")).stderr).toContain("has no bcrypt");
});

test("a restricted path moves only while its host's shorter route is as restricted", async () => {
  const swarm = await GatewaySwarm.start();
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
    stderr: expect.stringContaining("restricted route a.test/admin moves"),
  });
});
