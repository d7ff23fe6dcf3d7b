// Runs examples/monitoring on a real Prometheus, which discovers and scrapes a manager and a worker.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { LocalSwarm, testHeartbeatSeconds } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

interface Dashboard {
  readonly panels: readonly { readonly targets?: readonly { readonly expr: string }[] }[];
  readonly templating: { readonly list: readonly { readonly query: string }[] };
}

const what = "the monitoring example";
const example = "examples/monitoring";
const read = (path: string): string => readFileSync(join(example, path), "utf8");
const rules = read("prometheus/alerts.yml");
const polling = { timeout: 90_000, interval: 250 };

let dir: TestDir;
let swarm: LocalSwarm;
let prometheus: ChildProcess | undefined;
let prometheusAddress: string;
let metricsPort: number;

/** The nodes share a metrics port, as real hosts do, so each has its own loopback address. */
async function startSwarm(): Promise<void> {
  swarm = new LocalSwarm({
    directory: dir.path,
    flags: ["--executor", "process"],
    place: () => ({ address: "127.0.0.2:0", launcher: [] }),
  });
  const manager = await swarm.addManager();
  manager.start([
    "--listen-metrics",
    "127.0.0.2:0",
    "--listen-docker-api-readonly",
    `unix://${dir.path}/docker.sock`,
  ]);
  await manager.waitUntilReady();
  await swarm.api.setHeartbeat(testHeartbeatSeconds);
  const entries = manager
    .logOfThisRun()
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  metricsPort = entries.find(({ flag }) => flag === "--listen-metrics").port;
  const worker = swarm.addNode("worker-1", await swarm.joinFlags("worker"));
  worker.start([
    "--listen-remote-api",
    "127.0.0.1:0",
    "--listen-metrics",
    `127.0.0.1:${metricsPort}`,
  ]);
  await worker.waitUntilReady();
}

async function startPrometheus(): Promise<void> {
  const file = join(dir.path, "prometheus/prometheus.yml");
  const config = read("prometheus/prometheus.yml")
    .replaceAll("15s", "1s")
    .replaceAll("9323", String(metricsPort))
    .replace("/run/swarmd-api", dir.path);
  writeFileSync(file, config);
  const flags = [
    `--config.file=${file}`,
    `--storage.tsdb.path=${dir.path}/data`,
    "--web.listen-address=127.0.0.1:0",
  ];
  const child = spawn("prometheus", flags, { stdio: ["ignore", "ignore", "pipe"] });
  prometheus = child;
  let log = "";
  child.stderr.on("data", (data) => {
    log += data;
  });
  const findAddress = () => /"Listening on".* address=(\S+)\s/.exec(log)?.[1];
  const options = { what: "Prometheus to listen", timeoutMs: polling.timeout };
  prometheusAddress = await waitUntil(findAddress, options).catch((cause) => {
    throw new Error(`Prometheus logged:\n${log}`, { cause });
  });
}

/** Returns one label of each series in the result that has a numeric value. */
async function query(expression: string, label = "node"): Promise<readonly string[]> {
  const response = await fetch(
    `http://${prometheusAddress}/api/v1/query?query=${encodeURIComponent(expression)}`,
  );
  if (!response.ok) throw new Error(`${expression}: ${await response.text()}`);
  const { data } = (await response.json()) as {
    data: { result: { metric: Record<string, string>; value: [number, string] }[] };
  };
  return data.result
    .filter(({ value }) => Number.isFinite(Number(value[1])))
    .map(({ metric }) => metric[label] ?? "")
    .sort();
}

function listDashboardQueries(): readonly string[] {
  const { panels, templating } = JSON.parse(read("grafana/swarm.json")) as Dashboard;
  return [
    ...templating.list.map((variable) =>
      variable.query.replace(/label_values\((\w+), (\w+)\)/, '$1{$2!=""}'),
    ),
    ...panels
      .flatMap(({ targets = [] }) => targets)
      .map(({ expr }) =>
        expr.replaceAll("$__rate_interval", "1m").replace(/\$(node|service)\b/g, ".+"),
      ),
  ];
}

const ctl = (line: string): Promise<string> => swarm.mustCtl(...line.split(" "));

describe.runIf(hasProgramsFor(what, ["prometheus", "promtool"]))(what, () => {
  beforeAll(async () => {
    dir = makeTestDir();
    cpSync(example, dir.path, { recursive: true });
    await startSwarm();
    await startPrometheus();
    await ctl(
      "service create -d --name web --image none --command sleep --args 600 --reserve-cpu 0.01 --autoscale min=2,max=3,cpu=70",
    );
    await ctl("service create -d --name broken --image none --command false --restart-delay 500ms");
  });

  afterAll(async () => {
    if (prometheus?.kill()) await once(prometheus, "exit");
    try {
      await ctl("service rm web broken");
      await swarm.api.until(
        "every task to be deleted",
        ({ tasks }) => tasks.length === 0 || undefined,
      );
    } finally {
      await swarm.stopAll();
      dir.remove();
    }
  });

  test("has a passing promtool test for every alert", async () => {
    await runOrThrow("promtool", ["test", "rules", `${example}/prometheus/alerts.test.yml`]);
    const tested = read("prometheus/alerts.test.yml").match(/(?<=- alertname: )\w+/g);
    expect(tested).toEqual(rules.match(/(?<=- alert: )\w+/g));
  });

  test("is a valid stack", async () => {
    writeFileSync(join(dir.path, "grafana-password.txt"), "password");
    expect(await ctl(`stack config -c ${dir.path}/compose.yaml`)).toContain("prom/prometheus");
  });

  test("discovers and scrapes every node", async () => {
    await expect.poll(() => query("swarm_node_manager == 1"), polling).toEqual(["manager-1"]);
    await expect.poll(() => query("swarm_node_manager == 0"), polling).toEqual(["worker-1"]);
  });

  test("has data for every query of the dashboard", async () => {
    const expressions = listDashboardQueries();
    expect(expressions.length).toBeGreaterThan(20);
    for (const expression of expressions) {
      await expect
        .poll(() => query(expression), { ...polling, message: expression })
        .not.toEqual([]);
    }
  });

  test("has rules that use only metrics that swarmd exports", async () => {
    const text = await (await fetch(`http://127.0.0.2:${metricsPort}/metrics`)).text();
    expect(
      rules.match(/\bswarm_\w+/g)?.filter((name) => !text.includes(`# TYPE ${name} `)),
    ).toEqual([]);
  });

  test("distinguishes a crashing service from a healthy, autoscaled one", async () => {
    const services = (expression: string) =>
      expect.poll(() => query(expression, "service"), polling);
    await services('ALERTS{alertname="SwarmServiceCrashLooping"}').toEqual(["broken"]);
    await services(
      "swarm_service_running_tasks == 2 and swarm_service_autoscale_blocked == 0",
    ).toEqual(["web"]);
  });
});
