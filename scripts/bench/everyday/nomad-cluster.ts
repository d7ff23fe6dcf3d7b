// Runs a Nomad server and a Nomad client with the Docker driver, on hosts that have no route to other networks.
import { spawn } from "node:child_process";
import { closeSync, openSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describeError, lastLines, waitUntil } from "../../lib/base/run.ts";
import { searchPath } from "../../lib/base/search-path.ts";
import { skip } from "../../lib/base/skip.ts";
import { ensureCondaProgram, hasCondaProgramsFor } from "../../lib/debian/conda-programs.ts";
import { isOnPath } from "../../lib/debian/debian-packages.ts";
import { cgroupsOf, removeCgroups } from "../../lib/engine/engine-slot.ts";
import { ContainerHosts } from "../../lib/hosts/container-hosts.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { executableOf, listHostProcesses } from "../../lib/hosts/host-processes.ts";
import type { Cluster, Workload } from "./cluster.ts";
import { deniedFingerprinters, toClientConfig, toJob, toServerConfig } from "./nomad-config.ts";

const cleanupTimeoutMs = 30_000;

/** Whether Nomad can run here. Reports `what` as skipped if not. */
export function hasNomadFor(what: string): boolean {
  const cgroup = listCgroups().at(-1);
  if (cgroup !== undefined) return skip(what, `another Nomad client has created ${cgroup}`);
  return isOnPath("curl") ? hasCondaProgramsFor(what, ["nomad"]) : skip(what, "needs curl");
}

export async function startNomad(): Promise<Cluster> {
  const program = await ensureCondaProgram("nomad");
  const hosts = await ContainerHosts.start("en", []);
  const cluster = toCluster(hosts, program);
  try {
    const server = await hosts.startEngine("manager");
    startAgent(program, server, toServerConfig(server));
    // A client that registers before the server has a keyring backs off for many seconds.
    await waitFor(hosts, server, "operator/keyring/keys", /"State":"active"/);
    await cluster.addWorker("worker");
    return cluster;
  } catch (error) {
    await cluster.destroy();
    throw error;
  }
}

function toCluster(hosts: ContainerHosts, program: string): Cluster {
  const register = async (workload: Workload): Promise<void> => {
    await call(hosts, "POST", "jobs", { Job: toJob(workload) });
  };
  return {
    hosts,
    // A Nomad server does not use the engine on its host.
    listProcesses: (role) =>
      listHostProcesses(hosts.engine(role)).filter(
        (pid) => role === "worker" || executableOf(pid) === program,
      ),
    addWorker: async (name) => {
      const client = await hosts.startEngine(name);
      startAgent(program, client, toClientConfig(client, [hosts.engine("manager")]));
      const filter = encodeURIComponent(`Name == "${name}"`);
      await waitFor(hosts, client, `nodes?filter=${filter}`, /"Status":"ready"/);
      checkFingerprinters(client);
    },
    create: register,
    update: register,
    hasConverged: async ({ name }) =>
      JSON.parse(await call(hosts, "GET", `job/${name}/deployment`))?.Status === "successful",
    remove: async ({ name }) => {
      await call(hosts, "DELETE", `job/${name}?purge=true`);
    },
    destroy: async () => {
      await hosts.destroy();
      await removeNomadCgroups(program);
    },
  };
}

/** All clients on this machine share the cgroups, so they stay while any client runs. */
export async function removeNomadCgroups(program: string): Promise<void> {
  if (readdirSync("/proc").some((pid) => executableOf(pid) === program)) return;
  const what = "Nomad's cgroups to be free";
  await waitUntil(() => removeCgroups(listCgroups()), { what, timeoutMs: cleanupTimeoutMs });
}

async function waitFor(
  hosts: ContainerHosts,
  host: GoEngine,
  path: string,
  wanted: RegExp,
): Promise<void> {
  await hosts
    .until(`Nomad on the ${host.name}`, () => call(hosts, "GET", path), wanted)
    .catch((cause) => {
      const log = lastLines(readFileSync(logFileOf(host), "utf8"), 10);
      throw new Error(`${describeError(cause)}\n${log}`, { cause });
    });
}

/** The agent runs in the host's PID namespace, so it and its helpers are killed with the host. */
export function startAgent(program: string, host: GoEngine, config: string): void {
  const file = join(host.path, "nomad.hcl");
  writeFileSync(file, config);
  const log = openSync(logFileOf(host), "a");
  const enter = ["--target", String(host.pid), "--mount", "--net", "--pid", "--"];
  spawn("nsenter", [...enter, program, "agent", "-config", file], {
    env: { PATH: searchPath, TMPDIR: host.path },
    detached: true,
    stdio: ["ignore", log, log],
  });
  closeSync(log);
}

export function checkFingerprinters(client: GoEngine): void {
  const [skipped = ""] =
    /skipped_fingerprinters=.*/.exec(readFileSync(logFileOf(client), "utf8")) ?? [];
  const missing = deniedFingerprinters.filter((name) => !skipped.includes(name));
  if (missing.length > 0)
    throw new Error(`Nomad did not skip the fingerprinters ${missing.join(", ")}`);
}

/** Nomad has no Unix socket, and Node cannot enter the server's network namespace. */
export async function call(
  hosts: ContainerHosts,
  method: string,
  path: string,
  body?: object,
  server = "manager",
): Promise<string> {
  const url = `http://${hosts.engine(server).address}:4646/v1/${path}`;
  const data = body === undefined ? [] : ["--data", JSON.stringify(body)];
  const flags = ["--silent", "--fail-with-body", "--noproxy", "*", "--request", method];
  return await hosts.runOn(server, "curl", ...flags, ...data, url);
}

function logFileOf({ path }: GoEngine): string {
  return join(path, "nomad.log");
}

/** The names are fixed: one for cgroup v1 and one for v2. */
function listCgroups(): readonly string[] {
  return ["nomad", "nomad.slice"].flatMap((name) => cgroupsOf({ name }));
}
