// Runs examples/external-scheduler with the commands of its manual page, in a swarm of three managers with default
// settings and real engines. The tests run in order.
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { copyFileSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { toSwarmctlCommand } from "../../scripts/lib/swarm/local-swarm.ts";

const what = "the external scheduler";
const isPossible =
  hasGoEngine("external-scheduler.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["rsync"]);
const page = readFileSync("docs/how-to/external-scheduler.md", "utf8");
const [setup = "", launch = ""] = [...page.matchAll(/```sh\n(.*?)```/gs)].map(([, text]) => text);

let hosts: ContainerHosts;
const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
const setPrice = (host: string, price: number) =>
  ctl(`node update ${host} --label-add price=${price}`);
const nodesOf = async (service: string) => {
  const { nodes, tasks } = await hosts.local.api.read();
  return tasks
    .filter((task) => task.serviceAnnotations.name === service && task.desiredState === "RUNNING")
    .map(({ nodeId }) => nodes.find(({ id }) => id === nodeId)?.description?.hostname)
    .sort();
};
const toEnvironment = () => ({
  PATH: [hosts.local.directory, dirname(process.execPath), process.env["PATH"]].join(":"),
  HOME: hosts.local.directory,
  SWARM_SOCKET: hosts.local.manager.controlSocket,
  NODE_COMPILE_CACHE: toSwarmctlCommand([]).environment["NODE_COMPILE_CACHE"],
});

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    hosts = await ContainerHosts.start("xs", ["host-1", "host-2", "host-3"], { managers: 3 });
    return () => hosts.destroy();
  });
  beforeAll(install);

  test("converges, and follows the prices but not a tie", testPrices);
  test("waits for a held canary, its rollout and a drain", testWaiting);
  test("takes the next node if the swarm refuses the cheapest", async () => {
    await createOnFirstHost("picky", "--constraint node.hostname!=host-3");
    const scheduler = await start("picky");
    await scheduler.until(/failed: .*moved picky.1 to host-2\n.*backing off/s);
    expect(await nodesOf("picky")).toEqual(["host-2"]);
  });

  test.each([
    ["bind", "--bind /tmp:/data", "latest", /\/data cannot move safely/],
    ["per-task", "--volume v-{{.Task.ID}}:/data", "latest", /\/data cannot move safely/],
    ["declared", "--replicas 1", "declares", /waiting: .*anonymous volume at \/data/],
    ["balanced", "--auto-rebalance", "latest", /would undo the moves/],
  ])("does not move the service '%s'", async (name, flags, tag, reason) => {
    await createOnFirstHost(name, flags, tag);
    await (await start(name)).until(reason);
    expect(await nodesOf(name)).toEqual(["host-1"]);
    await ctl(`service rm ${name}`);
  });

  test("does not move a volume that another service mounts by its expanded name", async () => {
    await createOnFirstHost("owner", "--volume {{.Service.Name}}-{{.Task.Slot}}:/data");
    await createOnFirstHost("sharer", "--volume owner-1:/data");
    await (await start("owner")).until(/cannot move safely/);
    await ctl("service rm owner sharer");
  });

  test("keeps the data if it and the leader are killed during a move", testCrashes);
});

async function install(): Promise<void> {
  const { directory, nodes } = hosts.local;
  for (const node of nodes) await node.waitUntilReady();
  for (const { socketPath } of hosts.engines.values())
    await ensureTestImage(socketPath, "swarmkit-test:declares", ["VOLUME /data"]);
  const wrapper = `#!/bin/sh\nexec node ${toSwarmctlCommand([]).words.join(" ")} "$@"\n`;
  writeFileSync(join(directory, "swarmctl"), wrapper, { mode: 0o755 });
  const file = "cheapest-nodes.ts";
  copyFileSync(join("examples/external-scheduler", file), join(directory, file));
  await runOrThrow("sh", ["-ec", `cd; ${setup}`], { environment: toEnvironment() });
}

async function createOnFirstHost(name: string, flags: string, tag = "latest"): Promise<void> {
  const pin = "node.hostname==host-1";
  const common = `--no-resolve-image --stop-grace-period 1s --update-monitor 1s --constraint ${pin}`;
  await ctl(`service create --name ${name} ${common} ${flags} swarmkit-test:${tag}`);
  await ctl(`service update ${name} --constraint-rm ${pin}`);
}

async function start(service: string) {
  const script = `cd; ${launch.replace(/web$/m, service)}`;
  const child = spawn("sh", ["-c", script], { env: toEnvironment(), detached: true });
  child.stderr.pipe(process.stderr);
  let output = "";
  child.stdout.on("data", (chunk) => {
    output += chunk;
  });
  const kill = (signal = "SIGKILL"): void => {
    if (child.pid && child.exitCode === null && child.signalCode === null)
      process.kill(-child.pid, signal);
  };
  onTestFinished(() => kill());
  /** Returns the output since the previous call. */
  const until = async (wanted: RegExp): Promise<string> => {
    const seen = await hosts.until(`the output ${wanted}`, async () => output, wanted);
    output = output.slice(seen.length);
    return seen;
  };
  return { kill, until };
}

async function testPrices(): Promise<void> {
  await createOnFirstHost("web", "--replicas 2");
  const scheduler = await start("web");
  expect((await scheduler.until(/converged/)).match(/moved/g)).toHaveLength(2);
  expect(await nodesOf("web")).toEqual(["host-2", "host-3"]);
  await setPrice("host-3", 10);
  expect((await scheduler.until(/converged/)).match(/moved/g)).toHaveLength(1);
  expect(await nodesOf("web")).toEqual(["host-1", "host-2"]);
  scheduler.kill();
  await setPrice("host-3", 0.4);
  expect(await (await start("web")).until(/\n/)).toBe("converged\n");
}

async function testWaiting(): Promise<void> {
  // The pause keeps the update's tasks off the cheapest node, so that a move is due throughout.
  await ctl("node update host-3 --availability pause --label-add price=0.1");
  await ctl("service update web --env-add VERSION=2 --update-canary 1");
  await ctl("node update host-3 --availability active");
  const scheduler = await start("web");
  expect(await scheduler.until(/\n/)).toBe("waiting: an update is unfinished\n");
  expect(await nodesOf("web")).not.toContain("host-3");
  await ctl("service promote web");
  expect(await scheduler.until(/converged/)).not.toContain("failed");
  expect(await nodesOf("web")).toEqual(["host-2", "host-3"]);

  // With no node for the replacement, the drain stays unfinished.
  await ctl("service update web --replicas-max-per-node 1 --update-order start-first");
  await ctl("node update host-1 --availability pause");
  await ctl("node drain host-3");
  expect(await scheduler.until(/node is drained/)).not.toMatch(/moved|failed/);
  await ctl("node update host-1 --availability active");
  expect(await scheduler.until(/converged/)).not.toMatch(/moved|failed/);
  expect(await nodesOf("web")).toEqual(["host-1", "host-2"]);
  await ctl("node update host-3 --availability active");
  await scheduler.until(/moved web.\d to host-3/);
}

async function testCrashes(): Promise<void> {
  const volumesOn = (host: string) => join(hosts.engine(host).path, "data/volumes");
  const limit = (line: string) => hosts.runOn("host-1", "tc", "qdisc", ...line.split(" "));
  const payload = randomBytes(20_000_000);
  await createOnFirstHost("db", "--volume data:/data --sticky-volumes");
  writeFileSync(join(volumesOn("host-1"), "data/_data/payload"), payload);
  // The copy then takes over a minute, so both crashes happen during it.
  await limit("add dev eth0 root tbf rate 2mbit burst 32kb latency 100ms");
  const interrupted = await start("db");
  const listCopies = async () => globSync("data*", { cwd: volumesOn("host-3") }).join();
  await hosts.until("the copy to begin", listCopies, /incoming/);
  interrupted.kill("SIGINT");
  await hosts.until("the move to be canceled", listCopies, /^$/);
  const first = await start("db");
  await hosts.until("the copy to begin again", listCopies, /incoming/);
  first.kill();
  const second = await start("db");
  expect(await second.until(/\n/)).toBe("waiting: tasks are changing\n");

  const leader = await hosts.local.waitForLeader();
  await leader.stop("SIGKILL");
  await limit("del dev eth0 root");
  await hosts.local.waitForLeader(hosts.local.managers.find((node) => node !== leader));
  leader.start();
  await second.until(/moved db.1 to host-3\n.*converged/s);
  expect(await nodesOf("db")).toEqual(["host-3"]);
  expect(readFileSync(join(volumesOn("host-3"), "data/_data/payload")).equals(payload)).toBe(true);
}
