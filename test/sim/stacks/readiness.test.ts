// How the commands that wait treat a task that is unhealthy and keeps running.
import { expect, test } from "vitest";
import { recoveredMessage, unhealthyMessage } from "../../../packages/spec/src/health.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { Swarm } from "./user-swarm.ts";

const unroute = "deploy: {labels: {swarmkit.ts.health-action: unroute}}";
const files = (version: number, db = "") => ({
  "compose.yaml": `services:
  db: {image: 'db:${version}', ${db}}
  web: {image: web, healthcheck: {test: check, interval: 3s}, ${unroute}}`,
});

async function start(flags = ""): Promise<Swarm> {
  const engineLabels = {
    "swarmkit.ts.feature.readiness": "true",
    "swarmkit.ts.feature.pods": "true",
  };
  const swarm = new Swarm(1, [{ id: "node-1", engineLabels }]);
  await swarm.ctl("stack deploy", files(1));
  await swarm.ctl(`stack deploy${flags}`, files(2));
  swarm.advance(60_000);
  return swarm;
}

function report(swarm: Swarm, message: string): void {
  for (const task of swarm.tasksOf("shop_web"))
    swarm.swarm.write((tx) =>
      succeed(tx.update("task", { ...task, status: { ...task.status, message } })),
    );
  swarm.swarm.settle();
}

/** Runs each action after its number of seconds. */
function schedule(swarm: Swarm, actions: Record<number, () => void>): void {
  let seconds = 0;
  swarm.onStep = () => actions[++seconds]?.();
}

test.each([
  [recoveredMessage, 0],
  [unhealthyMessage, 7],
])(
  "a client that is %s after its database's slow start gives exit code %i",
  async (message, exitCode) => {
    const swarm = await start();
    const ailing = new Set(["shop_db"]);
    for (const { conduct } of swarm.swarm.agents.values()) conduct.ailing = ailing;
    report(swarm, unhealthyMessage);
    schedule(swarm, { 100: () => ailing.clear(), 125: () => report(swarm, message) });
    const result = await swarm.run({ line: "stack deploy", files: files(3) });
    expect(result.exitCode, result.stderr).toBe(exitCode);
    expect(result.elapsedMs).toBeGreaterThanOrEqual(125_000);
  },
);

test("an update that needs the unhealthy service does not prolong the wait", async () => {
  const swarm = await start();
  report(swarm, unhealthyMessage);
  const dependent = files(3, "depends_on: {web: {condition: service_healthy}}");
  await swarm.ctl("stack deploy -d", dependent);
  expect(await swarm.ctl("stack deploy", dependent, 7)).toContain("stays unhealthy");
});

test.each([
  ["stack deploy -d", 1, recoveredMessage],
  ["stack deploy -d", 1, unhealthyMessage],
  ["stack deploy -d", 2, recoveredMessage],
  ["service update -d shop_db --image db:3", 1, recoveredMessage],
])("'%s' is a conflict for a rollback to %i whose task ends up %s", async (line, to, message) => {
  const swarm = await start();
  report(swarm, unhealthyMessage);
  schedule(swarm, { 28: () => report(swarm, message) });
  const results = await swarm.runTogether([
    { line: `stack rollback shop --to ${to}` },
    { line, files: files(3), startsAfterMs: 20_000 },
  ]);
  expect(results).toMatchObject([{ exitCode: 5 }, { exitCode: 0 }]);
  expect(swarm.images("shop_db")).toBe("db:3");
  expect(await swarm.ctl("stack history shop")).not.toMatch(/^5 /m);
});

test.each(["", " -d"])(
  "repeating a good 'stack deploy%s' never advises a rollback",
  async (flags) => {
    const swarm = await start(flags);
    report(swarm, unhealthyMessage);
    const output = await swarm.ctl("stack deploy", files(2), 7);
    expect(output).toContain("task why shop_web");
    expect(output).not.toContain("rollback");
  },
);

test("the updated service's monitor period catches a client that fails late", async () => {
  const swarm = await start();
  schedule(swarm, { 50: () => report(swarm, unhealthyMessage) });
  const monitored = files(3, "deploy: {update_config: {monitor: 1m}}");
  expect(await swarm.ctl("stack deploy", monitored, 7)).toContain("stack rollback shop");
  await swarm.ctl("stack rollback -d shop");
  swarm.advance(20_000);
  expect(swarm.images("shop_db")).toBe("db:2");
});

test("no command waits for a timed canary that scaling has removed", async () => {
  const swarm = await start();
  await swarm.ctl("service scale shop_web=2");
  const results = await swarm.runTogether([
    { line: "service update shop_web --image web:2 --update-canary 1 --update-promote-after 2m" },
    { line: "service scale shop_web=1", startsAfterMs: 30_000 },
  ]);
  expect(results).toMatchObject([
    { exitCode: 7, stderr: expect.stringContaining("removed its canaries") },
    { exitCode: 0 },
  ]);
  expect((await swarm.run({ line: "service promote shop_web" })).stderr).toContain(
    "no canary left",
  );
  await swarm.ctl("service scale shop_web=2");
  expect(swarm.images("shop_web")).toBe("web:2 web:2");
});

test("unroute requires a container whose health check is not disabled", async () => {
  const swarm = await start();
  const { stderr } = await swarm.run({ line: "service update -d shop_web --no-healthcheck" });
  expect(stderr).toContain("requires a health check");
  await swarm.ctl("stack deploy -d", {
    "compose.yaml": `services:
  web: {image: web, healthcheck: {disable: true}, ${unroute}}
  side: {image: side, network_mode: 'service:web', healthcheck: {test: check}}`,
  });
});
