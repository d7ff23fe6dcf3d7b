// Faults of a host's daemons and memory. The host must have been started with `restartsEngines`.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { waitUntil } from "../../base/run.ts";
import { findProgram } from "../../base/search-path.ts";
import type { GoEngine } from "../go-engine.ts";
import {
  findHostProcess,
  hasCgroupV1,
  listHostProcesses,
  memoryCgroupOf,
  parentOf,
} from "../host-processes.ts";
import { enter, type Lift, runScript } from "./fault.ts";

export const daemons: Readonly<Record<"dockerd" | "containerd" | "agent", RegExp>> = {
  dockerd: /^\S*dockerd /,
  containerd: /^\S*containerd /,
  agent: /^swarmd |swarmd\.cjs |^\S*nomad\S* agent /,
};
const stopTimeoutMs = 60_000;

/** SIGTERM also stops the containers, unless the engine has live-restore. */
export async function stopEngine(
  host: GoEngine,
  signal: NodeJS.Signals = "SIGTERM",
): Promise<Lift> {
  const pid = findHostProcess(host, daemons.dockerd);
  writeFileSync(host.holdFile, "");
  process.kill(pid, signal);
  const options = { what: `dockerd on ${host.name} to exit`, timeoutMs: stopTimeoutMs };
  await waitUntil(() => parentOf(pid) === undefined || undefined, options);
  return async () => rmSync(host.holdFile);
}

export async function restartEngine(host: GoEngine, signal?: NodeJS.Signals): Promise<void> {
  const start = await stopEngine(host, signal);
  await start();
}

export async function suspend(host: GoEngine, daemon: keyof typeof daemons): Promise<Lift> {
  const pid = findHostProcess(host, daemons[daemon]);
  process.kill(pid, "SIGSTOP");
  return async () => resume(pid);
}

/** Signals swarmd or Nomad, even if it is suspended, and waits until it exits. */
export async function stopAgent(host: GoEngine, signal: NodeJS.Signals): Promise<void> {
  const pid = findHostProcess(host, daemons.agent);
  const parent = parentOf(pid);
  process.kill(pid, signal);
  if (parent !== undefined) resume(parent);
  const options = { what: `the agent on ${host.name} to exit`, timeoutMs: stopTimeoutMs };
  await waitUntil(() => parentOf(pid) === undefined || undefined, options);
}

/** Also resumes the parent, because nsenter suspends itself together with its child. */
function resume(pid: number): void {
  const parent = parentOf(pid);
  if (parent === undefined) return;
  process.kill(pid, "SIGCONT");
  process.kill(parent, "SIGCONT");
}

/** Makes every container start fail. Running containers can still be stopped. */
export async function breakRuntime(host: GoEngine): Promise<Lift> {
  const runc = findProgram("runc");
  const [real, broken] = [join(host.path, "runc"), join(host.path, "broken-runc")];
  const script = `#!/bin/sh\ncase " $* " in *" create "*) exit 1;; esac\nexec ${real} "$@"\n`;
  writeFileSync(broken, script, { mode: 0o755 });
  await runScript(`cp ${runc} ${real}; mount --bind ${broken} ${runc}`, enter(host));
  return () => runScript(`umount --lazy ${runc}`, enter(host));
}

/** Puts the daemons and the containers under one limit. Memory that the daemons already have does not count. */
export async function limitMemory(host: GoEngine, mib: number): Promise<Lift> {
  const cgroup = memoryCgroupOf(host);
  const limit = join(cgroup, hasCgroupV1 ? "memory.limit_in_bytes" : "memory.max");
  mkdirSync(join(cgroup, "daemons"), { recursive: true });
  for (const pid of listHostProcesses(host)) {
    try {
      writeFileSync(join(cgroup, "daemons/cgroup.procs"), pid);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
  writeFileSync(limit, `${mib}M`);
  return async () => writeFileSync(limit, hasCgroupV1 ? "-1" : "max");
}

export function readPeakMemoryMib(host: GoEngine): number {
  const file = hasCgroupV1 ? "memory.max_usage_in_bytes" : "memory.peak";
  return Math.round(Number(readFileSync(join(memoryCgroupOf(host), file), "utf8")) / 2 ** 20);
}
