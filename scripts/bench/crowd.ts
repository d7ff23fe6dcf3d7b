// Many nodes beside the manager that is measured: a process of theirs (many-nodes.ts), and what they cost it.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { swarmdOptions } from "../lib/base/node-options.ts";
import { say, waitUntil } from "../lib/base/run.ts";
import type { Control } from "./control.ts";
import type { Place } from "./managers.ts";
import type { CrowdState, ManyNodes, ManyNodesResult } from "./many-nodes.ts";

const readyTimeoutMs = 1_800_000;
/** The kernel counts CPU time in hundredths of a second. */
const msPerTick = 10;

/** Nodes in one process: its heap has to hold them. */
const nodesPerProcess = 1000;
const manyNodesPath = join(fileURLToPath(import.meta.url), "../many-nodes.ts");

/** How nodes come to a manager. */
export interface Entrance extends Pick<ManyNodes, "addresses" | "token"> {
  /** Words that start a program where the addresses can be reached; none for right here. */
  readonly launcher: readonly string[];
}

export interface Crowd {
  /** How all nodes are; costs no manager anything. */
  look(signal: AbortSignal, managerAddress?: string): Promise<CrowdState>;
  /** Ends the nodes. */
  stop(): void;
}

/** Starts nodes in processes of their own, which are there until they are stopped. */
export async function startNodes(
  { launcher, ...entrance }: Entrance,
  { signal, ...what }: Pick<ManyNodes, "as" | "count" | "atOnce"> & Pick<Place, "signal">,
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
  if (retries > 0) say(`${retries} joins were tried again`);
}

/** Waits until that many workers are READY, beside the manager. */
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

/** The most memory that a process ever had, in MiB. */
export function peakMibOf(pid: number | undefined): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^VmHWM:\s+(\d+) kB/m.exec(status)?.[1]) / 1024;
}
