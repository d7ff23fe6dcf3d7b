// A user changes a service while a deployment waits for another one.
import { describe, expect, test } from "vitest";
import { Swarm } from "./user-swarm.ts";

const hook = { "x-pre_deploy": { command: ["migrate"] } };
const dependent = { depends_on: { db: { condition: "service_healthy" } } };

describe.each([
  ["an update after a hook", hook, { image: "app:2" }],
  ["an unchanged service", hook, {}],
  ["an update after a dependency", {}, dependent],
  ["a new mode", {}, { ...dependent, deploy: { mode: "global" } }],
])("%s", (_, api, web) => {
  const toFiles = (image: string, changes: object) => {
    const services = {
      db: { image },
      api: { image: `api-${image}`, ...dependent, ...api },
      web: { image: "app:1", ...changes },
    };
    return { "compose.yaml": JSON.stringify({ services }) };
  };

  test.each([
    ["service update -d shop_web --image app:fix", "app:fix"],
    ["service update -d shop_web --replicas 2", "app:1 app:1"],
    // To change the mode, the deployment removes the service anyway.
    ...("deploy" in web ? [] : [["service rm shop_web", ""]]),
  ])("keeps the result of '%s' and exits with 5", async (line, images) => {
    const swarm = new Swarm();
    await swarm.ctl("stack deploy shop", toFiles("db:1", {}));
    const files = toFiles("db:2", web);
    const results = await swarm.runTogether([
      { line: "stack deploy shop", files },
      { line, startsAfterMs: 1000 },
    ]);
    expect(results).toMatchObject([
      { exitCode: 5, stderr: expect.stringContaining("shop_web") },
      { exitCode: 0 },
    ]);
    swarm.advance(10_000);
    expect(swarm.images("shop_web")).toBe(images);
    await swarm.ctl("stack deploy shop", files);
  });
});
