// Measures sending an image to three managers through ssh and running it on all of them: the time over a slow uplink,
// compared with sending one copy, and the memory that a large image takes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow, say } from "../lib/base/run.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { startSshServer } from "../lib/hosts/own-ssh.ts";
import { Workstation } from "../lib/hosts/workstation.ts";
import { toSwarmctlCommand } from "../lib/swarm/local-swarm.ts";
import type { Place } from "./managers.ts";
import { findSwarmdPids, watchGrowth } from "./memory-growth.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";

const what = "image-push";
const uplink = "10mbit";
const timeoutMs = 1_200_000;

interface Setup {
  readonly hosts: ContainerHosts;
  readonly user: Workstation;
  /** Runs a program on the workstation, behind its uplink. */
  readonly launcher: readonly string[];
}

type Row = readonly [name: string, unit: string, value: number];

/** One round is enough: the link sets the time, and only the first transfer makes a process grow. */
export async function measureImagePush({ signal }: Place): Promise<readonly Figure[]> {
  if (!(hasGoEngine(what) && hasNetworkLabFor(what) && hasProgramsFor(what, ["sshd"]))) return [];
  const hosts = await ContainerHosts.start("bip", ["one", "two", "three"], {
    ...productionHeartbeat,
    managers: 3,
  });
  const user = await Workstation.start();
  const keys = join(user.engine.path, "ssh");
  mkdirSync(keys);
  const server = await startSshServer(keys, hosts.engine("two"));
  try {
    const variables = [
      `PATH=${keys}/bin:${process.env["PATH"]}`,
      `DOCKER_HOST=unix://${user.engine.socketPath}`,
    ];
    const setup = {
      hosts,
      user,
      launcher: [...(await hosts.launcherOutside()), "env", ...variables],
    };
    for (const node of hosts.local.nodes) await node.waitUntilReady();
    await hosts.until("sshd", () => runScript(setup, "ssh target echo ready"), /ready/);
    const rows = [...(await measureMemory(setup))];
    say(`${what}: ${JSON.stringify(rows)}`);
    signal.throwIfAborted();
    rows.push(...(await measureUplink(setup)));
    if (hosts.local.nodes.some((node) => node.hasLogged("this manager is no longer the leader"))) {
      throw new Error("the leader changed");
    }
    return rows.map(([name, unit, value]) => ({ name, unit, summary: summarize([value]) }));
  } finally {
    server.kill();
    await hosts.destroy();
    await user.engine.destroy();
  }
}

async function measureMemory(setup: Setup): Promise<readonly Row[]> {
  const { hosts } = setup;
  await build(setup, "small", 1);
  await build(setup, "large", 2000);
  const smallMib = await deploy(setup, "small");
  const stopSwarmds = watchGrowth(await findSwarmdPids(hosts));
  const stopEngines = watchGrowth([...hosts.engines.values()].map(({ pid }) => pid));
  const largeMib = await deploy(setup, "large");
  return [
    ["2 GB image: largest memory growth of a swarmd", "MiB", stopSwarmds()],
    ["2 GB image: largest memory growth of a dockerd", "MiB", stopEngines()],
    ["2 GB image: peak memory of swarmctl, above that for 1 MB", "MiB", largeMib - smallMib],
  ];
}

async function measureUplink(setup: Setup): Promise<readonly Row[]> {
  await build(setup, "medium", 200);
  await runScript(setup, `tc qdisc add dev eth0 root tbf rate ${uplink} burst 32kb latency 100ms`);
  const start = performance.now();
  await runScript(setup, "ssh target 'cat > /dev/null' < medium/filler");
  const copyMs = performance.now() - start;
  await deploy(setup, "medium");
  const deployMs = performance.now() - start - copyMs;
  return [
    [`200 MB at ${uplink}/s: push, and run on three hosts`, "ms", deployMs],
    [`200 MB at ${uplink}/s: one copy through ssh`, "ms", copyMs],
    ["push and run / one copy", "×", deployMs / copyMs],
  ];
}

/** Random data cannot be compressed. */
async function build(setup: Setup, name: string, megabytes: number): Promise<void> {
  setup.user.write({ [`${name}/Dockerfile`]: "FROM swarmkit-test:latest\nCOPY filler /\n" });
  await runScript(
    setup,
    `head -c ${megabytes}MB /dev/urandom > ${name}/filler && docker build --tag ${name} ${name} && sync -f .`,
  );
}

/** Returns the peak memory of swarmctl during the push, in MiB. */
async function deploy({ hosts, launcher }: Setup, name: string): Promise<number> {
  const host = `ssh://target${hosts.local.managers[1]?.controlSocket}`;
  const { words, environment } = toSwarmctlCommand([
    "--host",
    host,
    "image",
    "push",
    "--quiet",
    name,
  ]);
  const [program = "", ...rest] = [...launcher, process.execPath, ...words];
  const client = spawn(program, rest, { env: environment, stdio: ["ignore", "ignore", "inherit"] });
  const stopWatching = watchGrowth([client.pid ?? 0], [0]);
  const [status] = await once(client, "exit");
  const peakMib = stopWatching();
  if (status !== 0) throw new Error(`the push of ${name} failed`);
  await hosts.local.mustCtl(
    "service",
    "create",
    "--detach",
    "--mode",
    "global",
    "--name",
    name,
    name,
  );
  await hosts.until("three tasks", () => hosts.countContainers(name), /^3$/, timeoutMs);
  return peakMib;
}

async function runScript({ launcher, user }: Setup, script: string): Promise<string> {
  const [program = "", ...words] = [...launcher, "sh", "-c", script];
  return (await runOrThrow(program, words, { cwd: user.project, timeoutMs })).stdout;
}
