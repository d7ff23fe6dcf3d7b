// Runs many simulated nodes in child processes (many-nodes.ts), and measures the manager's resource usage.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { swarmdOptions } from "../../lib/base/node-options.ts";
import { say, waitUntil } from "../../lib/base/run.ts";
import type { Control } from "../control.ts";
import type { Place } from "../managers.ts";
import type { CrowdState, ManyNodes, ManyNodesResult } from "./many-nodes.ts";

const readyTimeoutMs = 1_800_000;
/** The kernel counts CPU time in hundredths of a second. */
const msPerTick = 10;

/** Limited by the heap size of one process. */
const nodesPerProcess = 1000;
const manyNodesPath = join(fileURLToPath(import.meta.url), "../many-nodes.ts");

/** The information that nodes need to join a swarm. */
export interface Entrance extends Pick<ManyNodes, "addresses" | "token"> {
  /** A command prefix that enters the network in which the addresses are reachable. Empty for the current network. */
  readonly launcher: readonly string[];
}

export interface Crowd {
  /** Returns the combined state of all nodes, without putting load on a manager. */
  look(signal: AbortSignal, managerAddress?: string): Promise<CrowdState>;
  /** Stops the nodes. */
  stop(): void;
}

/** Starts nodes in child processes, which run until they are stopped. */
export async function startNodes(
  { launcher, ...entrance }: Entrance,
  {
    signal,
    ...what
  }: Pick<ManyNodes, "as" | "count" | "atOnce" | "hasUsage"> & Pick<Place, "signal">,
): Promise<Crowd> {
  const request = { ...what, ...entrance };
  const node = [process.execPath, ...process.execArgv, ...swarmdOptions];
  const [execPath = "", ...execArgv] = [...launcher, ...node];
  const children: ChildProcess[] = [];
  const stop = (): void => {
    for (const child of children) child.disconnect();
  };
  try {
    for (let started = 0; started < what.count; started += nodesPerProcess) {
      const child = fork(manyNodesPath, { execPath, execArgv });
      children.push(child);
      await ask(
        child,
        { ...request, count: Math.min(nodesPerProcess, what.count - started) },
        signal,
      );
    }
  } catch (error) {
    stop();
    throw error;
  }
  return { look: (during, address = "") => look(children, address, during), stop };
}

async function look(
  children: readonly ChildProcess[],
  managerAddress: string,
  signal: AbortSignal,
): Promise<CrowdState> {
  const answers = children.map(async (child): Promise<CrowdState> => {
    child.send(managerAddress);
    const [state] = await once(child, "message", { signal });
    return state;
  });
  const states = await Promise.all(answers);
  const sumOf = (key: keyof CrowdState): number =>
    states.reduce((sum, state) => sum + state[key], 0);
  return {
    running: sumOf("running"),
    inSession: sumOf("inSession"),
    withManager: sumOf("withManager"),
    lostSessions: sumOf("lostSessions"),
  };
}

async function ask(nodes: ChildProcess, request: ManyNodes, signal: AbortSignal): Promise<void> {
  nodes.send(request);
  const [{ retries, error }] = (await once(nodes, "message", { signal })) as [ManyNodesResult];
  if (error !== undefined) throw new Error(`not all nodes could join: ${error}`);
  if (retries > 0) say(`${retries} joins were retried`);
}

/** Waits until `count` workers are READY, in addition to the manager. */
export async function waitForWorkers(control: Control, count: number): Promise<void> {
  const check = async (): Promise<true | undefined> =>
    (await control.countReadyNodes()) > count ? true : undefined;
  await waitUntil(check, {
    what: "all nodes to be READY",
    timeoutMs: readyTimeoutMs,
    isTimed: true,
  });
}

/** CPU time that a process has used, in user and kernel mode. */
export function cpuMsOf(pid: number | undefined): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  return (Number(fields[11]) + Number(fields[12])) * msPerTick;
}

/** Returns the peak RSS of a process, in MiB. */
export function peakMibOf(pid: number | undefined): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^VmHWM:\s+(\d+) kB/m.exec(status)?.[1]) / 1024;
}
