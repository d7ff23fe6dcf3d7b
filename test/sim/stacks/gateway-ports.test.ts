// The gateway on hosts where something else wants port 80.
import { expect, test } from "vitest";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { Swarm } from "./user-swarm.ts";

const enable = "gateway enable --email ops@example.com --no-resolve-image --isolate=false";

class UsedHosts extends Swarm {
  lastSettings: object | undefined;

  constructor(taken: readonly string[]) {
    const engineLabels = { "swarmkit.ts.feature.gateway": "true" };
    super(
      1,
      ["one", "two"].map((id) => ({ id, engineLabels })),
    );
    const error =
      "starting container failed: Bind for 0.0.0.0:80 failed: port is already allocated";
    for (const [id, agent] of this.swarm.agents)
      agent.enter = (_, state) => (state === "RUNNING" && taken.includes(id) ? error : undefined);
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return {
      ...handlers,
      GetGateway: () => ({ lastSettings: this.lastSettings }),
      ConfigureAcme: () => ({}),
    };
  }
}

test.each([
  [["one", "two"], "stays disabled", false],
  [["two"], "keeps trying", true],
])("with the port taken on %j, a new gateway %s", async (taken, text, isKept) => {
  const swarm = new UsedHosts(taken);
  const stderr = expect.stringContaining(text);
  expect(await swarm.run({ line: enable })).toMatchObject({ exitCode: 7, stderr });
  const { stdout } = await swarm.run({ line: "service ls" });
  expect(stdout.includes("swarmkit-gateway")).toBe(isKept);
});

test("a stack that publishes the gateway's port is advised to use a route", async () => {
  const swarm = new UsedHosts([]);
  await swarm.ctl(enable);
  const files = { "compose.yaml": 'services: {web: {image: "app:1", ports: ["80:8080"]}}' };
  const { stderr } = await swarm.run({ line: "stack deploy --resolve-image never shop", files });
  expect(stderr).toContain("remove the port, and let the gateway serve");
});

test("enabling the gateway again says when it keeps other ports than the standard ones", async () => {
  const swarm = new UsedHosts([]);
  swarm.lastSettings = { image: "traefik:v3.7", httpPort: 8081, httpsPort: 443 };
  expect((await swarm.run({ line: enable })).stderr).toContain("kept its earlier ports, 8081 and");
});
