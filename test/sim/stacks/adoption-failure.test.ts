// A failed adoption must leave either the project or its stack.
import { expect, test } from "vitest";
import { suspensionLeaseMs } from "../../../packages/spec/src/local-data/compose-projects.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { present } from "../engine/present.ts";
import { crashingCommand, DeployWorld } from "./deploy-world.ts";

const Labels = {
  "com.docker.compose.oneoff": "False",
  "com.docker.compose.project": "shop",
  "com.docker.compose.service": "web",
};

class World extends DeployWorld {
  losesContainers = false;
  renewedAt = 0;
  #containers = [{ Id: "web", State: "running", Names: ["/shop-web-1"], Labels }];
  #resumesAt: number | undefined;

  protected override extendHandlers(handlers: Handlers): Handlers {
    return {
      ...handlers,
      ListNodes: (request) => {
        const response = structuredClone(handlers.ListNodes(request));
        for (const node of response.nodes) node.description.engine.engineVersion = "28.5.0";
        return response;
      },
      callEngine: ({ path }) => this.#answer(path),
    };
  }

  #answer(path: string) {
    const { now } = this.swarm;
    if (path.endsWith("/renew")) this.renewedAt = now;
    if (path.endsWith("/suspend") && this.losesContainers) this.#containers = [];
    if (path.endsWith("/resume")) {
      this.#resumesAt ??= now + 2 * suspensionLeaseMs;
      if (now < this.#resumesAt) return { status: 500, body: {} };
    }
    if (path.startsWith("/containers/json")) return { body: this.#containers };
    const info = { Id: "id", Image: "id", Config: { Image: "box" }, HostConfig: {}, State: {} };
    return { body: path.endsWith("/json") ? info : [] };
  }
}

test.each([false, true])("the node has removed the project's containers: %s", async (isLost) => {
  const world = new World(1, [{ id: "one" }]);
  world.losesContainers = isLost;
  const { exitCode, stderr } = await world.run({
    line: "stack deploy --adopt --lenient shop",
    files: { "compose.yaml": `services: {web: {image: box, command: '${crashingCommand}'}}` },
  });
  expect(stderr).toContain(isLost ? "Keeping the stack" : "is back as it was");
  expect(exitCode).toBe(7);
  expect(world.view.find("service", { by: "all" })).toHaveLength(isLost ? 1 : 0);
  expect(world.swarm.now - world.renewedAt).toBeLessThan(suspensionLeaseMs);
});

test.each([
  [0, 1],
  [150_000, 2],
])("beside a service that starts for %i ms, %i unhealthy tasks end it", async (slowMs, count) => {
  const world = new World(1, [{ id: "one" }]);
  const agent = present(world.swarm.agents.get("one"), "the agent");
  const startMs = world.swarm.now;
  const ailing = new Set(["shop_web", "shop_db"]);
  agent.conduct.ailing = ailing;
  let failures = 0;
  world.onStep = () => {
    const elapsedMs = world.swarm.now - startMs;
    if (elapsedMs >= slowMs) ailing.delete("shop_db");
    if (elapsedMs < (failures + 1) * 90_000) return;
    for (const [id, { state, task }] of agent.tasks) {
      if (state !== "STARTING" || task.serviceAnnotations.name !== "shop_web") continue;
      agent.setError(id, "unhealthy container: refused");
      agent.exit(id, "FAILED");
      failures += 1;
    }
  };
  const { exitCode, stderr } = await world.run({
    line: "stack deploy --adopt --lenient shop",
    files: { "compose.yaml": "services: {web: {image: box}, db: {image: box}}" },
  });
  expect(stderr).toContain("back as it was: service shop_web is down: its health check has failed");
  expect([exitCode, failures]).toEqual([7, count]);
});
