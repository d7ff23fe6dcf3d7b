// Three managers report to Debian's Alertmanager and to a recording receiver, through a leader change.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { freePort, type LocalNode, LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

interface Status {
  readonly name: string;
  readonly state: string;
  readonly queuedMessages?: number;
}

const what = "notifications";
const token = "s3cr3t-t0ken";
const polling = { timeout: 90_000, interval: 250 };
/** The bodies of the accepted requests, by the first part of the path. */
const bodies: Record<string, string[]> = { json: [], forwarded: [], heartbeat: [] };
const recorder = createServer((request, response) => {
  const name = request.url?.split("/")[1] ?? "";
  void text(request).then((body) => {
    bodies[name]?.push(body);
    if (name !== "slow") response.writeHead(name in bodies ? 200 : 503).end();
  });
});

let dir: TestDir;
let swarm: LocalSwarm;
let worker: LocalNode;
let stopAlertmanager = async (): Promise<unknown> => undefined;

const ctl = (line: string): Promise<string> => swarm.mustCtl(...line.split(" "));
const urlOf = (name: string): string =>
  `http://127.0.0.1:${(recorder.address() as AddressInfo).port}/${name}/${token}`;
const parse = (name: string) => bodies[name]?.map((body) => JSON.parse(body)) ?? [];

/** One line for each problem of a message, without the samples. */
function listMessages(): readonly string[] {
  const describeOne = ({ kind, name, state }: Record<string, string>): string =>
    `${state} ${kind} ${name}`;
  return parse("json")
    .flatMap(({ problems }) => problems.map(describeOne))
    .filter((line) => !line.includes("test"));
}

function listAlerts(): readonly string[] {
  return parse("forwarded")
    .flatMap(({ alerts }) => alerts)
    .filter(({ labels }) => labels.kind !== "test")
    .map(
      ({ labels, status }) =>
        `${status === "firing" ? "open" : "closed"} ${labels.kind} ${labels.name}`,
    );
}

const expected: string[] = [];
/** Alertmanager forwards the alerts of one message in any order. */
async function expectNext(...lines: readonly string[]): Promise<void> {
  expected.push(...lines);
  for (const list of [listMessages, listAlerts])
    await expect.poll(() => list().toSorted(), polling).toEqual(expected.toSorted());
}

function add(name: string, url: string, flags: string): ReturnType<LocalSwarm["ctl"]> {
  const file = join(dir.path, "url");
  writeFileSync(file, `${url}\n`);
  return swarm.ctl("notify", "add", "--url-file", file, ...flags.split(" "), name);
}

async function startAlertmanager(): Promise<string> {
  const [file, address] = [join(dir.path, "alertmanager.yml"), `127.0.0.1:${await freePort()}`];
  const route = { receiver: "recorder", group_by: ["..."], group_wait: "0s", group_interval: "1s" };
  const receivers = [{ name: "recorder", webhook_configs: [{ url: urlOf("forwarded") }] }];
  writeFileSync(file, JSON.stringify({ route, receivers }));
  const flags = [
    `--config.file=${file}`,
    `--storage.path=${dir.path}/alerts`,
    `--web.listen-address=${address}`,
    "--cluster.listen-address=",
  ];
  const child = spawn("prometheus-alertmanager", flags, { stdio: "ignore" });
  const exited = once(child, "exit");
  stopAlertmanager = () => (child.kill() ? exited : Promise.resolve());
  await expect
    .poll(async () => (await fetch(`http://${address}/-/ready`)).status, polling)
    .toBe(200);
  return `http://${address}`;
}

const canRun = hasProgramsFor(what, ["prometheus-alertmanager"]);
const step = (name: string, run: () => Promise<void>): void =>
  test.runIf(canRun)(name, run, 240_000);

beforeAll(async () => {
  if (!canRun) return;
  dir = makeTestDir();
  await once(recorder.listen(0, "127.0.0.1"), "listening");
  swarm = new LocalSwarm({
    directory: dir.path,
    flags: ["--executor", "fake"],
    heartbeatSeconds: 2,
  });
  for (let count = 0; count < 3; count += 1) await swarm.startManager();
  worker = await swarm.startWorker("worker-1");
  await swarm.waitUntilReachable(3);
}, 240_000);

afterAll(async () => {
  await swarm?.stopAll();
  await stopAlertmanager();
  recorder.close().closeAllConnections();
  dir?.remove();
});

step("notify test succeeds only if the receiver accepts the sample", async () => {
  const results = [
    await add("json", urlOf("json"), "--delay 3s"),
    await add("alerts", await startAlertmanager(), "--delay 3s --format alertmanager"),
    await add("down", urlOf("down"), "--delay 3s --format slack"),
    await add("slow", urlOf("slow"), "--delay 3s --format ntfy"),
    await add("watchdog", urlOf("heartbeat"), "--interval 1s --format heartbeat"),
    await swarm.ctl("notify", "test", "json"),
    await swarm.ctl("notify", "test", "alerts"),
    await swarm.ctl("notify", "test", "down"),
    await swarm.ctl("notify", "test", "missing"),
    await swarm.ctl("notify", "add", urlOf("json")),
    await add("JSON", urlOf("json"), "--delay 3s"),
    await add("bad", urlOf("json").replace("//", "//user:%zz@"), "--delay 3s"),
    await add("bad", `ftp://${token}`, "--delay 3s"),
    await add("bad", urlOf("json"), "--interval 3s"),
    await add("bad", urlOf("json"), "--delay 0"),
  ];
  expect(results.map(({ status }) => (status === 0 ? "y" : "n")).join("")).toBe("yyyyyyynnnnnnnn");
  expect(results[7]?.stderr).toContain("HTTP status 503");
  expect(JSON.stringify(results)).not.toContain(token);
});

step("a crash loop, failing receivers and a failed backup open with their causes", async () => {
  const crash =
    "--container-label swarmkit.fake.duration-ms=100 --container-label swarmkit.fake.exit-code=3";
  await ctl(`service create --detach --name web --restart-delay 2s ${crash} --image web:1`);
  await expectNext("open service web");
  const [reason] = parse("json").at(-1).problems[0].reasons;
  expect(reason.why).toMatch(/exit code 3|exit \(3\)/);
  expect(reason.remedy).toContain("swarmctl task logs");
  await expectNext("open receiver down");
  await expectNext("open receiver slow");
  expect((await swarm.ctl("status")).stdout).toContain("Notifications do not reach receiver down");
  writeFileSync(join(dir.path, "file"), "");
  await ctl(`cluster update --backup-interval 1m --backup-dir ${dir.path}/file/backups`);
  await expectNext("open backup @swarm");
});

step("a lost node with 50 tasks is one message", async () => {
  await ctl(
    "service create --name many --replicas 50 --constraint node.role==worker --image many:1",
  );
  await worker.stop("SIGKILL");
  await expectNext("open node worker-1", "open service many");
  expect(parse("json").at(-1).text).toContain("many is down");
  expect(parse("json").at(-1).text).toContain("it had 50 tasks of many");
});

step("the next leader repeats nothing, and closes each problem once", async () => {
  const queued = async (): Promise<readonly string[]> =>
    (await swarm.list<Status>("notify", "ls")).map(
      ({ name, queuedMessages = 0, state }) => `${name} ${state} ${queuedMessages}`,
    );
  await expect
    .poll(queued, { ...polling, interval: 2000 })
    .toEqual(["alerts ok 0", "down failing 4", "json ok 0", "slow failing 4", "watchdog ok 0"]);
  const leader = await swarm.waitForLeader();
  const other = swarm.managers.find((node) => node !== leader);
  await leader.stop("SIGKILL");
  await swarm.waitForLeader(other);
  leader.start();
  await swarm.waitUntilReachable(3, other);
  await ctl(`cluster update --backup-dir ${dir.path}/backups`);
  await expectNext("closed backup @swarm");
  await ctl("service update web --container-label-rm swarmkit.fake.duration-ms --detach");
  await expectNext("closed service web");
  worker.start();
  await expectNext("closed node worker-1", "closed service many");
});

step("the URL is in no output and no log", async () => {
  const outputs = [
    await ctl("notify ls"),
    await ctl("notify ls --format json"),
    await ctl("secret ls"),
    await ctl("audit"),
  ];
  expect([...outputs, ...swarm.managers.map((node) => node.logOfThisRun())].join()).not.toContain(
    token,
  );
});

step("the heartbeat stops with the quorum", async () => {
  const leader = await swarm.waitForLeader();
  const others = swarm.managers.filter((node) => node !== leader);
  await Promise.all(others.map((node) => node.stop("SIGKILL")));
  const count = bodies["heartbeat"]?.length ?? 0;
  expect(count).toBeGreaterThan(10);
  // The command outlasts several intervals. One request may have been under way.
  expect(
    (await swarm.ctlOn(leader, "--timeout", "5s", "notify", "test", "watchdog")).status,
  ).not.toBe(0);
  expect((await swarm.ctlOn(leader, "--timeout", "5s", "notify", "ls")).status).not.toBe(0);
  expect(bodies["heartbeat"]?.length).toBeLessThanOrEqual(count + 1);
  others[0]?.start();
  await expect.poll(() => bodies["heartbeat"]?.length, polling).toBeGreaterThan(count + 2);
});
