// Starts the swarms of standalone benchmarks: one or more managers with the fake executor, and no workers.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type LocalNode, LocalSwarm } from "../lib/swarm/local-swarm.ts";
import { Control } from "./control.ts";
import type { Entrance } from "./scale/crowd.ts";

/** The context of a standalone benchmark. */
export interface Place {
  /** The parent of the state directories, which determines the disk that is measured. */
  readonly parent: string;
  /** Aborted when the run is interrupted. */
  readonly signal: AbortSignal;
  /** The swarmd of another commit, for the managers to run. */
  readonly swarmd?: string | undefined;
}

export interface Managers {
  readonly directory: string;
  readonly swarm: LocalSwarm;
  /** Returns the running managers, leader first. */
  order(): Promise<readonly [LocalNode, ...LocalNode[]]>;
}

/** Starts a swarm of `count` managers, runs `measure` on it, and cleans up. */
export async function withManagers<Result>(
  { parent, signal, swarmd }: Place,
  options: {
    readonly count: number;
    /** Additional flags for swarmd and for Node. */
    readonly flags?: readonly string[];
    readonly nodeFlags?: readonly string[];
  },
  measure: (managers: Managers) => Promise<Result>,
): Promise<Result> {
  const directory = mkdtempSync(join(parent, "swarmkit-bench-"));
  const { count, flags = [], nodeFlags = [] } = options;
  const swarm = new LocalSwarm({
    directory,
    flags: ["--executor", "fake", ...flags],
    nodeFlags,
    swarmd,
  });
  try {
    for (let number = 1; number <= count; number += 1) {
      signal.throwIfAborted();
      await swarm.startManager();
    }
    await swarm.waitUntilReachable();
    return await measure({ directory, swarm, order: () => order(swarm) });
  } finally {
    await swarm.stopAll();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function order(swarm: LocalSwarm): Promise<readonly [LocalNode, ...LocalNode[]]> {
  const running = swarm.managers.filter(({ isRunning }) => isRunning);
  const leader = await swarm.waitForLeader(running[0]);
  return [leader, ...running.filter((node) => node !== leader)];
}

/** Creates a service without replicas, the smallest write that a user makes. */
export async function writeOnce(control: Control, name: string): Promise<string> {
  return await control.createService({
    annotations: { name },
    task: { container: { image: "none" } },
    replicated: { replicas: 0 },
  });
}

/** Returns the bytes used in the newest segment of a manager's Raft log, excluding the trailing zeros. */
export function usedLogBytes({ stateDirectory }: LocalNode): number {
  const directory = join(stateDirectory, "raft", "wal-v3-encrypted");
  const segments = readdirSync(directory).filter((name) => name.endsWith(".wal"));
  const content = readFileSync(join(directory, segments.sort().at(-1) ?? ""));
  let end = content.length;
  while (end > 0 && content[end - 1] === 0) end -= 1;
  return end;
}

/** Returns the addresses and token that workers need to join. */
export async function entranceOf({ swarm }: Managers): Promise<Entrance> {
  const addresses = swarm.managers.flatMap(({ address }) => address ?? []);
  return { addresses, token: await swarm.joinToken("worker"), launcher: [] };
}

export function connect({ controlSocket }: LocalNode): Control {
  return new Control(controlSocket);
}
