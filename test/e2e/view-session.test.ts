// The session behind the user interfaces, against a real manager.
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  describeSteps,
  mustSucceed,
  type ObservedSession,
  observeSession,
} from "../../packages/swarmctl/src/testing/observed-session.ts";
import type { Action } from "../../packages/swarmctl/src/view-model/actions.ts";
import type { ServiceSummary } from "../../packages/swarmctl/src/view-model/summaries.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

const script = 'echo "crash=$CRASH"; test -z "$CRASH" || exit 3; exec sleep 100000';
const quick = [
  "--update-monitor",
  "100ms",
  "--rollback-monitor",
  "100ms",
  "--restart-delay",
  "500ms",
];

let swarm: TestSwarm;
let session: ObservedSession;
beforeAll(async () => {
  swarm = await TestSwarm.start(processWorkload, 0);
  session = await observeSession(swarm.local.manager.controlSocket);
});
afterAll(async () => {
  await session?.close();
  await swarm?.destroy();
});

async function create(name: string, command: string, ...flags: readonly string[]): Promise<string> {
  return (
    await swarm.local.mustCtl(
      "service",
      "create",
      "-d",
      "--name",
      name,
      ...flags,
      "none",
      "sh",
      "-c",
      command,
    )
  ).trim();
}

async function act(action: Action): Promise<string> {
  const plan = await mustSucceed(session.plan(action));
  await mustSucceed(session.apply(action, plan.basis));
  return `${plan.title}\n${describeSteps(plan.steps)}`;
}

function untilService(
  id: string,
  holds: (row: ServiceSummary) => boolean,
): Promise<ServiceSummary> {
  return session.until(({ services }) =>
    [...services.rows.values()].find((row) => row.id === id && holds(row)),
  );
}

function untilHealthy(id: string, running: number): Promise<ServiceSummary> {
  return untilService(
    id,
    ({ counts, health }) => health === "healthy" && counts.running === running,
  );
}

test("a crashing service is explained, shows its log, and recovers after a rollback", async () => {
  const serviceId = await create("web", script, ...quick);
  await untilHealthy(serviceId, 1);
  await swarm.local.mustCtl("service", "update", "-d", "--env-add", "CRASH=1", "web");
  await session.until(({ problems }) =>
    problems.rows.get(serviceId)?.reasons[0]?.why.includes("exit code 3"),
  );
  const found = Promise.withResolvers();
  const stop = session.followLogs(
    { kind: "service", id: serviceId, tail: 10 },
    {
      onData: (lines) => lines.filter(({ text }) => text === "crash=1").forEach(found.resolve),
      onEnd: found.reject,
    },
  );
  expect(await found.promise).toMatchObject({ task: "web.1", stream: "stdout" });
  stop();
  expect(await act({ kind: "rollback", serviceId })).toContain("environment CRASH (removed)");
  await untilService(
    serviceId,
    ({ health, rollout }) => health === "healthy" && rollout?.state === "rolled back",
  );
  await session.until(({ problems }) => !problems.rows.has(serviceId));
});

test("a service is scaled, restarted, promoted and restored as planned", async () => {
  const serviceId = await create("api", script, ...quick, "--update-canary", "1");
  await untilHealthy(serviceId, 1);
  const { basis } = await mustSucceed(session.plan({ kind: "restart", serviceId }));
  expect(await act({ kind: "scale", serviceId, replicas: 3 })).toContain("Tasks: 2 to start");
  expect(await session.apply({ kind: "restart", serviceId }, basis)).toMatchObject({
    failure: { what: "nothing was changed" },
  });
  await untilHealthy(serviceId, 3);
  await swarm.local.mustCtl("service", "update", "-d", "--image", "other", "api");
  const held = await untilService(
    serviceId,
    ({ actions, counts }) => actions.includes("promote") && counts.running === 3,
  );
  const { reasons } = await session.until(({ problems }) => problems.rows.get(serviceId));
  expect(reasons).toMatchObject([{ why: "update paused until the canaries are promoted" }]);
  expect(held.rollout).toMatchObject({ updated: 1, outdated: 2 });
  expect(await act({ kind: "promote", serviceId })).toContain("Tasks: 2 to replace");
  await untilHealthy(serviceId, 3);
  const { rows } = await mustSucceed(session.query("history", { serviceId }));
  expect(await act({ kind: "rollback", serviceId, revision: rows.at(-1)?.number ?? 0 })).toContain(
    "Tasks: 3 to replace",
  );
  await untilService(
    serviceId,
    ({ health, image, rollout }) =>
      health === "healthy" && image.startsWith("none") && rollout?.outdated === 0,
  );
  const restart = await act({ kind: "restart", serviceId });
  expect(restart).toContain("to replace");
  expect(restart).toContain("api: the update pauses until its canaries are promoted");
});

test("a cron job is reported as a problem only while its latest run has failed", async () => {
  const flag = `${swarm.directory}/has-run`;
  const serviceId = await create(
    "report",
    `! mkdir ${flag}`,
    "--cron",
    "0 0 29 2 *",
    "--restart-condition",
    "none",
  );
  await act({ kind: "run-job", serviceId });
  const { id, taskId } = await session.until(({ problems }) =>
    [...problems.rows.values()].find(({ name }) => name.startsWith("report")),
  );
  expect((await mustSucceed(session.query("explain", { taskId }))).title).toContain("FAILED");
  await swarm.local.ctl("job", "wait", "report");
  expect((await mustSucceed(session.query("jobs", {}))).rows).toMatchObject([
    { name: "report", result: "failed" },
  ]);
  await act({ kind: "run-job", serviceId });
  await session.until(({ problems }) => !problems.rows.has(id));
});

test("the session survives a restart of the manager, and drains its node", async () => {
  const serviceId = await create("last", script);
  await untilHealthy(serviceId, 1);
  await swarm.local.manager.stop();
  await session.until(({ connection }) => connection.state === "reconnecting");
  swarm.local.manager.start();
  await session.until(({ connection }) => connection.state === "live");
  const [nodeId = ""] = session.mirror.nodes.rows.keys();
  expect(await act({ kind: "drain", nodeId })).toContain("without a node");
  await session.until(({ nodes }) => nodes.rows.get(nodeId)?.availability === "drain");
  await act({ kind: "activate", nodeId });
  await session.until(({ nodes }) => nodes.rows.get(nodeId)?.availability === "active");
});

test("scaling to the count of a held version scales the version in force", async () => {
  const serviceId = await create("held", script, "--replicas=4", "--update-canary=1", ...quick);
  await untilHealthy(serviceId, 4);
  await swarm.local.mustCtl("service", "update", "--replicas=3", "--env-add=A=1", "held");
  const plan = await act({ kind: "scale", serviceId, replicas: 3 });
  expect(plan).toContain("Scale held from 4 to 3 replicas");
  await untilService(serviceId, ({ counts }) => counts.running === 3);
});

test("a rollback warns that it ends the backup schedule", async () => {
  const serviceId = await create("saved", script, "--replicas=0");
  const schedule = ["--backup=@daily", "--backup-command=true"];
  await swarm.local.mustCtl("service", "update", "-d", ...schedule, "saved");
  const { steps } = await mustSucceed(session.plan({ kind: "rollback", serviceId }));
  expect(describeSteps(steps)).toContain("will no longer be backed up");
});
