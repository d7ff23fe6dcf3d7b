// test/integration/gateway-web.test.ts runs the service.
import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

test.each([
  ["web --read-only enable", "--read-only"],
  ["web --port 80 enable", "argument"],
  ["web enabel", "argument"],
  ["web enable", "add --route"],
  ["web enable --route ops.example.com/ui", "needs a whole host"],
  ["web enable --route ops.example.com:443", "needs a whole host"],
  ["web enable --route 'ops.example.com auth=users'", "needs a whole host"],
  ["web enable --route 'ops.example.com allow=x'", "allow is invalid"],
  ["web serve", "$SWARM_WEB_ORIGIN is missing"],
])("%s is a usage error", async (line, message) => {
  const run = await runSwarmctl(line, { handlers: fakeCluster({}) });
  expect(run).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});

test.each(["web enable --route ops.example.com", "web disable"])(
  "%s leaves another service of the same name alone",
  async (line) => {
    const handlers = fakeCluster({ services: [aService("swarmkit-web")] });
    const run = await runSwarmctl(line, { handlers });
    expect(run).toMatchObject({
      exitCode: 5,
      stderr: expect.stringContaining("is not the web UI"),
    });
  },
);
