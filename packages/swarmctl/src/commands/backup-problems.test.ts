// How the other commands report on backups.
import type { DeepPartial, Resource, ServiceSpec, Task } from "@swarmkit/proto/types";
import { formatVolumeHold, recoveryHold } from "@swarmkit/spec/backups";
import { taskMarkers } from "@swarmkit/spec/labels";
import { formatAwaitedNode, lostNodeObstacles } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import type { Finding } from "../hosts/doctor/finding.ts";
import { aNode, aService, aTask, statefulEngine, testNowMs } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";
import { aRecovery, aRepository, aRestore, aStatus, listing } from "../testing/small-backups.ts";
import { storingCluster } from "../testing/storing-cluster.ts";

const task = {
  container: { image: "db", mounts: [{ type: "VOLUME", source: "data", target: "/data" }] },
} as const;
const engine = statefulEngine("20.10.24");
const manager = aNode("m", {
  role: "MANAGER",
  managerStatus: { addr: "10.0.0.1:4242", reachability: "REACHABLE" },
  description: {
    engine: {
      labels: engine.labels,
      plugins: [{ type: "Network", name: "overlay" }],
    },
  },
});
const scheduled = { "swarmkit.ts.backup": "@hourly", "swarmkit.ts.backup-command": "dump" };

function aDatabase(labels: Readonly<Record<string, string>> = {}) {
  const annotations = { name: "db", labels: { "swarmkit.ts.sticky-volumes": "true", ...labels } };
  return aService("db", { spec: { annotations, task, replicated: { replicas: 1 } } });
}

async function doctor(resources: readonly Resource[], { labels = {}, restic = "yes" } = {}) {
  const handlers = {
    status: { state: "manager", managers: [], nodeId: "nodemid", isRegistered: true },
    ...fakeCluster({
      nodes: [manager],
      services: [aDatabase(labels)],
      tasks: [aTask("db", 1, { nodeId: "nodemid" })],
    }),
    ...listing(resources),
  } as const;
  const run = await runSwarmctl("doctor --format json", { handlers, host: { facts: { restic } } });
  const findings = JSON.parse(run.stdout).findings.map(
    ({ what, why, remedy }: Finding) => `${what}: ${why}; ${remedy}`,
  );
  return { exitCode: run.exitCode, findings };
}

const held = { phase: "failed", isIncomplete: true, error: "disk full" } as const;
const lost = { schedule: "", lastSchedule: "@daily" };
const late = { nextAt: testNowMs - 3_600_000 };

test.each<[string, readonly Resource[], RegExp | undefined]>([
  ["a good backup", [aStatus("db")], undefined],
  ["a failure without a schedule", [aStatus("db", { schedule: "", error: "x" })], undefined],
  ["a backup that is not overdue yet", [aStatus("db", { nextAt: late.nextAt + 1000 })], undefined],
  [
    "a lost schedule",
    [aStatus("db", lost)],
    /^db is no longer backed up: .* @daily; .*--backup none'$/,
  ],
  ["a removed service", [aStatus("db", { ...lost, serviceId: "" })], undefined],
  ["a failure", [aStatus("db", { error: "x" })], /^the backup of db has failed: x; .* run db'$/],
  ["the swarm's failure", [aStatus("@swarm", { error: "x" })], /of the swarm .* backup run'$/],
  ["the leader's verdict", [aStatus("db", { isOverdue: true, error: "x" })], /db is overdue: x;/],
  ["an idle leader", [aStatus("db", late)], /overdue: the leader has not started it/],
  ["a slow backup", [aStatus("db", { ...late, isRunning: true })], /overdue: it is still running/],
  ["a harmless restore", [aRestore("db", { ...held, isIncomplete: false })], undefined],
  ["a running restore", [aRestore("db", { ...held, phase: "loading" })], undefined],
  ["a held service", [aRestore("db", { ...held, backupId: "b1" })], /disk full; .*restore db'/],
  ["an unrecovered service", [aRestore("db", { ...held, isRecovery: true })], /backup recover'/],
  ["a finished recovery", [aRecovery()], undefined],
  ["only the recovery", [aRecovery({ phase: "joining" }), aStatus("db", late)], /is unfinished/],
  ["missing images", [aRecovery({ imagesError: "x" })], /pushed images: x; .*backup recover'/],
])("doctor judges %s", async (_, resources, expected) => {
  const { findings } = await doctor([aRepository, ...resources]);
  expect(findings).toEqual(expected === undefined ? [] : [expect.stringMatching(expected)]);
});

test("doctor reports a schedule without a repository, and a missing restore command", async () => {
  const { findings } = await doctor([aStatus("db", { error: "x" })], { labels: scheduled });
  expect(findings).toEqual([
    "the backup of db has failed: backups are not enabled; run 'swarmctl backup enable LOCATION'",
    expect.stringMatching(/; swarmctl service update db --restore-command COMMAND$/),
  ]);
});

test("disabled backups are reported before the next one is due", async () => {
  const resources = [aStatus("db"), aStatus("@swarm"), aStatus("cache", { schedule: "" })];
  expect((await doctor(resources)).findings).toEqual([
    "the backup of db cannot run: backups are not enabled; run 'swarmctl backup enable LOCATION'",
  ]);
  const handlers = { ...fakeCluster({ services: [aDatabase()] }), ...listing(resources) };
  const { stdout } = await runSwarmctl("backup status --format json", { handlers });
  expect(JSON.parse(stdout)).toMatchObject({ name: "db", state: "disabled", nextAt: "" });
});

test("doctor fails with a restic that cannot open the repository", async () => {
  expect(await doctor([aRepository], { restic: "old" })).toEqual({
    exitCode: 1,
    findings: [expect.stringMatching(/^restic is older than 0.14.*releases/)],
  });
});

test("doctor fails without restic only if backups are enabled", async () => {
  expect(await doctor([], { restic: "no" })).toEqual({ exitCode: 0, findings: [] });
  expect(await doctor([aRepository], { restic: "no" })).toEqual({
    exitCode: 1,
    findings: [expect.stringMatching(/^restic is not .* apt-get install --yes restic$/)],
  });
});

function pending(err: string): DeepPartial<Task> {
  return { nodeId: "", status: { state: "PENDING", err } };
}

function awaiting(obstacle: string): DeepPartial<Task> {
  return pending(formatAwaitedNode("lost", true, obstacle));
}

function leftOn(nodeId: string): DeepPartial<Task> {
  return { annotations: { labels: { [taskMarkers.dataLeftOn]: nodeId } } };
}

async function why(parts: DeepPartial<Task>, status = aStatus("db")) {
  const nodes = [aNode("a"), aNode("b"), aNode("lost", { status: { state: "DOWN" } })];
  const tasks = [aTask("db", 1, { spec: task, ...parts })];
  const handlers = {
    ...fakeCluster({ nodes, services: [aDatabase()], tasks }),
    ...listing([status]),
  };
  const { calls, stdout } = await runSwarmctl("task why db.1 --format json", { handlers });
  return {
    ...JSON.parse(stdout),
    readsRecords: calls.some(({ method }) => method === "ListResources"),
  };
}

test.each<[string, DeepPartial<Task>]>([
  ["is kept on a node that is down", { nodeId: "nodelostid" }],
  ["waits for a node that is down", awaiting(lostNodeObstacles.down)],
  ["waits for a removed node", awaiting(lostNodeObstacles.removed)],
  ["has left its data on a node that is down", leftOn("nodelostid")],
  ["has left its data on a removed node", leftOn("removed")],
])("why offers the backup to a task that %s", async (_, parts) => {
  const offered = (await why(parts)).reasons;
  expect(JSON.stringify(offered).split("backup")[0]).not.toContain("elsewhere without its data");
  expect(offered.at(-1)).toEqual({
    why: "the latest backup of db is k3f9w1z8b5ne of 2026-03-01T11:40:00Z (20 minutes ago)",
    remedy:
      "if the data is lost, run 'swarmctl backup restore db' to replace its data with that backup",
  });
  const { reasons } = await why(parts, aStatus("db", { savedAt: 0 }));
  expect(JSON.stringify(reasons)).not.toContain("latest backup");
});

test.each([{}, awaiting("the node is drained"), leftOn("nodebid")])(
  "why does not look for a backup while the data exists: %j",
  async (parts) => {
    expect((await why(parts)).readsRecords).toBe(false);
  },
);

test.each([
  [recoveryHold, "the swarm is being recovered", /backup recover'/],
  [formatVolumeHold("data", "db", false), "volume data is being restored from a backup", /^wait/],
  [formatVolumeHold("data", "db", true), "the restore of db is incomplete", /restore db' again/],
])("why explains the hold %j", async (err, cause, remedy) => {
  expect(await why(pending(err))).toMatchObject({
    summary: expect.stringMatching(/^is waiting for a restore/),
    reasons: [{ why: cause, remedy: expect.stringMatching(remedy) }],
  });
});

async function change(line: string, labels = {}, resources: readonly Resource[] = []) {
  const cluster = fakeCluster({ nodes: [manager], services: [aDatabase(labels)] });
  const run = await runSwarmctl(line, { handlers: { ...cluster, ...listing(resources) } });
  expect(run.exitCode, run.stderr).toBe(0);
  const write = run.calls.find(({ method }) => /^(Create|Update)Service/.test(method));
  const { spec } = (write?.request ?? {}) as { spec: ServiceSpec };
  return { labels: spec.annotations.labels, warnings: run.stderr.match(/^Warning.*/gm) ?? [] };
}

const notEnabled = expect.stringMatching(/will not be backed up: backups are not enabled/);
const notRestorable = expect.stringMatching(/cannot be restored automatically/);

test("create and update warn about the settings that they introduce", async () => {
  const flags = "--detach --backup @hourly --backup-command dump";
  const create = `service create --name new --sticky-volumes --volume own:/data ${flags} db`;
  expect((await change(create)).warnings).toEqual([notEnabled, notRestorable]);
  const update = `service update db ${flags}`;
  expect(await change(update)).toMatchObject({
    labels: scheduled,
    warnings: [notEnabled, notRestorable],
  });
  expect((await change(`${update} --restore-command load`, {}, [aRepository])).warnings).toEqual(
    [],
  );
  expect((await change("service update db --detach --env-add A=1", scheduled)).warnings).toEqual(
    [],
  );
});

test("--backup none is stored, and an empty command removes the setting", async () => {
  const { labels } = await change(
    "service update db --detach --backup none --backup-command=",
    scheduled,
  );
  expect(labels).toEqual({ "swarmkit.ts.backup": "none", "swarmkit.ts.sticky-volumes": "true" });
});

test("a stack sets the policies with labels, and only its first deployment warns", async () => {
  const service = { image: "db", volumes: ["data:/data"], deploy: { labels: scheduled } };
  const compose = JSON.stringify({ services: { db: service }, volumes: { data: {} } });
  const files = new Map([["/shop/compose.yaml", Buffer.from(compose)]]);
  const handlers = storingCluster({ nodes: [manager] });
  const deploy = () => runSwarmctl("stack deploy --detach shop", { handlers, files });
  const { calls, stderr } = await deploy();
  expect(stderr.match(/^Warning.*back.*/gm), stderr).toEqual([notEnabled, notRestorable]);
  expect(calls.findLast(({ method }) => method === "CreateService")?.request).toMatchObject({
    spec: { annotations: { labels: scheduled } },
  });
  expect(await deploy()).toMatchObject({
    exitCode: 0,
    stderr: expect.not.stringContaining("backup"),
  });
});

test("why advises a new home before the restore of a lost directory", async () => {
  const waiting = pending(formatAwaitedNode("lost", true, lostNodeObstacles.removed, "/srv/data"));
  expect((await why(waiting)).reasons.at(-1).remedy).toMatch(/--home NODE.*then.*backup restore/);
});
