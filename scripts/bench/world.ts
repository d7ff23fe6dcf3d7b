// Starts the swarm that several benchmarks share: a local manager and worker running the built programs, and an engine
// if one is available.
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describeError, say, waitUntil } from "../lib/base/run.ts";
import { type Engine, ensureEngine } from "../lib/engine/engine.ts";
import { ensureTestImage } from "../lib/images/test-image.ts";
import { LocalSwarm } from "../lib/swarm/local-swarm.ts";
import { benchImage, removeContainers } from "./containers.ts";
import { Control } from "./control.ts";

const nodesTimeoutMs = 60_000;

export interface WorldOptions {
  /** The parent of the state directories, which determines the disk that is measured. */
  readonly parent: string;
  readonly wantsEngine: boolean;
  /** Whether an engine that is already running may be used. */
  readonly mayShare: boolean;
  readonly signal: AbortSignal;
}

export interface World {
  readonly directory: string;
  /** Undefined if no engine is available, in which case tasks run as plain processes. */
  readonly engine: Engine | undefined;
  readonly swarm: LocalSwarm;
  readonly control: Control;
  /** Aborted when the run is interrupted. */
  readonly signal: AbortSignal;
}

/** Starts the swarm, runs `measure` on it, and cleans up. */
export async function withWorld(
  options: WorldOptions,
  measure: (world: World) => Promise<void>,
): Promise<void> {
  const { parent, signal } = options;
  const directory = mkdtempSync(join(parent, "swarmkit-bench-"));
  let engine: Engine | undefined;
  let swarm: LocalSwarm | undefined;
  let control: Control | undefined;
  try {
    engine = options.wantsEngine
      ? await findOrStartEngine(join(directory, "engine"), options.mayShare)
      : undefined;
    signal.throwIfAborted();
    const flags = engine
      ? ["--engine-addr", `unix://${engine.socketPath}`]
      : ["--executor", "process"];
    swarm = new LocalSwarm({ directory, flags });
    const manager = await swarm.startManager("manager-1");
    await swarm.startWorker("worker-1");
    control = new Control(manager.controlSocket);
    await waitForNodes(control, signal);
    await measure({ directory, engine, swarm, control, signal });
  } finally {
    control?.close();
    await swarm?.stopAll();
    // On a shared engine, containers from an interrupted benchmark would otherwise remain.
    if (engine !== undefined) await removeContainers(engine.socketPath);
    await engine?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns an engine that has the test image. If none is available, reports the reason and returns undefined. */
async function findOrStartEngine(
  directory: string,
  mayShare: boolean,
): Promise<Engine | undefined> {
  let engine: Engine | undefined;
  try {
    engine = await ensureEngine({ directory, install: false, mayShare });
    await ensureTestImage(engine.socketPath, benchImage);
    return engine;
  } catch (error) {
    say(`SKIPPED: all benchmarks that require Docker Engine (${describeError(error)}).`);
    await engine?.stop();
    return undefined;
  }
}

async function waitForNodes(control: Control, signal: AbortSignal): Promise<void> {
  await waitUntil(async () => ((await control.countReadyNodes()) === 2 ? true : undefined), {
    what: "the manager and the worker to be READY",
    timeoutMs: nodesTimeoutMs,
    signal,
  });
}
