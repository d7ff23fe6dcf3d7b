// Kills swarmd or the engine at every request of a pod's start, stop and removal.
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { StepProxy } from "../lib/chaos/step-proxy.ts";

const title = "pods under faults";
const isPossible = hasGoEngine(title) && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const timeoutMs = 300_000;
const steps = [
  ...["main", "app.pre_start.1", "side"].flatMap((name) =>
    ["create", "start", "stop", "remove"].map((verb) => `${verb} ${name}`),
  ),
  ...["post_start", "pre_stop"].flatMap((name) => [`create ${name}`, `start ${name}`]),
];
const wholeLife = ["init", "app", "post_start", "side", "side-stops", "pre_stop", "app-stops"];

let hosts: ContainerHosts;

beforeAll(async () => {
  if (!isPossible) return;
  const files = { live: { "daemon.json": '{"live-restore":true}' } };
  hosts = await ContainerHosts.start("pf", ["live", "plain"], { files, restartsEngines: true });
  return () => hosts.destroy();
});

function toFile(host) {
  const note = (text) => `echo $$TASK ${text} >> /log/all`;
  const sh = (script) => ({ command: ["sh", "-c", script] });
  const container = (name) => ({
    image,
    ...sh(
      `trap '${note(`${name}-stops`)}; exit' TERM; ${note(name)}; touch /up; sleep 9999 & wait`,
    ),
    environment: { TASK: "{{.Task.ID}}" },
    volumes: ["log:/log", "/scratch"],
    configs: ["text"],
    stop_grace_period: "1m",
  });
  const app = {
    ...container("app"),
    pre_start: [sh(`sleep 0.3; ${note("init")}`)],
    post_start: [sh(`until [ -e /up ]; do sleep 0.1; done; ${note("post_start")}; sleep 0.3`)],
    pre_stop: [sh(`sleep 0.3; ${note("pre_stop")}`)],
    deploy: {
      placement: { constraints: [`node.hostname==${host}`] },
      restart_policy: { delay: "100ms" },
    },
  };
  const services = { app, side: { ...container("side"), network_mode: "service:app" } };
  return JSON.stringify({ services, volumes: { log: {} }, configs: { text: { content: "a" } } });
}

/** Deploys and removes the pod once. */
async function cycle(stack, host, proxy) {
  const { local } = hosts;
  const engine = hosts.engine(host);
  const until = (what, ask, wanted) => hosts.until(what, ask, wanted, timeoutMs);
  const get = (path) => callEngine(engine.socketPath, { method: "GET", path });
  const path = join(local.directory, "pod.json");
  writeFileSync(path, toFile(host));
  await local.mustCtl("stack", "deploy", stack, "--detach", "--no-resolve-image", "-c", path);
  const listRunning = async () => {
    await proxy.struck;
    const { tasks } = await local.api.read();
    if (!tasks.some(({ status }) => status.state === "RUNNING")) return "no running task";
    // Other containers reserve the names that Compose would use.
    const containers = await engine.listContainers({ label: ["com.docker.swarm.service.id"] });
    const names = containers.map(({ name }) => name);
    return names.sort().join(" ");
  };
  await until("exactly one pod", listRunning, /^(\S+) \1\.side$/);
  await local.mustCtl("service", "rm", `${stack}_app`);
  await until("no container", () => get("/containers/json?all=1"), /^\[\]\s*$/);
  await until("no anonymous volume", () => get("/volumes"), /^\{(?!.*"Name":"[^"]*swarmkit\.)/s);
  const nodeId = await local.api.until("no task", ({ nodes, tasks }) =>
    tasks.length > 0 ? undefined : nodes.find((it) => it.description?.hostname === host)?.id,
  );
  await until("no files", async () => `${existsSync(`/dev/shm/swarmkit-${nodeId}`)}`, /false/);
  await proxy.struck;
}

test.runIf(isPossible).for([
  ["swarmd", "during", "plain"],
  ["swarmd", "after", "plain"],
  ["dockerd", "during", "plain"],
  ["dockerd", "after", "plain"],
  ["dockerd", "during", "live"],
  ["dockerd", "after", "live"],
] as const)(
  "a pod keeps its order if %s is killed %s each step, on the %s host",
  async ([victim, moment, host], { onTestFinished }) => {
    const engine = hosts.engine(host);
    const node = hosts.local.nodes.find(({ name }) => name === host);
    const restart = async () => {
      // Two steps can strike in a row, and swarmd survives a launcher that is killed before it has set its death signal.
      await node.waitFor("write to its log", () => node.logOfThisRun() !== "" || undefined);
      await node.stop("SIGKILL");
      node.start();
    };
    const path = join(engine.path, "run", "engine.sock");
    rmSync(path, { force: true });
    const proxy = new StepProxy(path, engine.socketPath);
    onTestFinished(() => proxy.close());
    await restart();
    await node.waitUntilReady();
    await hosts.local.waitUntilServing();
    const strike = victim === "swarmd" ? restart : () => engine.crash();
    proxy.fault = { moment, strike, steps: new Set() };
    const stack = `${victim}-${host}-${moment}`;
    // A kill of the engine can stop the pod, and its remaining steps are then reached in another cycle.
    for (let round = 0; round < 6 && proxy.fault.steps.size < steps.length; round++)
      await cycle(stack, host, proxy);
    expect([...proxy.fault.steps].sort()).toEqual(steps.toSorted());

    const read = `run --rm --network none -v ${stack}_log:/log ${image} cat /log/all`;
    const lines = (await engine.docker(...read.split(" "))).trim().split("\n");
    expect(lines, "nothing runs twice").toEqual([...new Set(lines)]);
    const lives = [...Map.groupBy(lines, (line) => line.split(" ")[0]).values()];
    expect(lines, "tasks do not overlap").toEqual(lives.flat());
    const events = lives.map((life) => life.map((line) => line.split(" ")[1]));
    if (victim === "swarmd") expect(events).toEqual([wholeLife]);
    for (const life of events) {
      const started = life.filter((event) => !event.includes("stop"));
      expect(started, "no step is skipped").toEqual(wholeLife.slice(0, started.length));
    }
  },
);
