// Finds out why swarmd has been told to stop. A signal does not say, but systemd and the installation do.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { StopReason } from "@swarmkit/spec/fitness";
import { floatingIpLabel } from "@swarmkit/spec/floating-ip";

const timeoutMs = 3000;

export interface StopEvidence {
  /** The output of `systemctl is-system-running`. */
  readonly system: string;
  /** The output of `systemctl list-jobs` for swarmd's unit. */
  readonly jobs: string;
  readonly isInstalled: boolean;
}

/** Without evidence, a graceful stop is a restart: the tasks keep running, and other supervisors do not say more. */
export function judgeStop({ isInstalled, jobs, system }: StopEvidence): StopReason {
  if (system === "stopping") return "shutdown";
  const [, job] = /\.service +(\S+)/.exec(jobs) ?? [];
  return job === "restart" || (job !== "stop" && isInstalled) ? "restart" : "shutdown";
}

export async function findStopReason(): Promise<StopReason> {
  const groups = await readFile("/proc/self/cgroup", "utf8").catch(() => "");
  const [, unit] = /.*\/([^/\n]+\.service)/.exec(groups) ?? [];
  const [system, jobs] = await Promise.all([
    askSystemd("is-system-running"),
    unit === undefined ? "" : askSystemd("list-jobs", "--no-legend", "--full", "--", unit),
  ]);
  return judgeStop({ system, jobs, isInstalled: existsSync(process.argv[1] ?? "") });
}

/** Whether the host is shutting down, or swarmd has been removed or replaced by a release that ignores keepalived. */
export async function isLastStop(): Promise<boolean> {
  if ((await askSystemd("is-system-running")) === "stopping") return true;
  const [, program = ""] = process.argv;
  const installed = await readFile(program).catch(() => undefined);
  return !program.endsWith(".ts") && !installed?.includes(floatingIpLabel);
}

/** Returns an empty string without systemd. The exit status is ignored, because it also encodes the answer. */
function askSystemd(...words: readonly string[]): Promise<string> {
  return new Promise<string>((resolve) => {
    execFile("systemctl", words, { timeout: timeoutMs }, (_, stdout) => resolve(stdout.trim()));
  }).catch(() => "");
}
