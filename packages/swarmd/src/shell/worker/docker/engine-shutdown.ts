// Distinguishes a container that ended with its engine or host from one that exited on its own. The engine does not
// record this, but it stops all containers before it exits and recreates its default bridge network when it starts.
import { constants } from "node:os";
import type Docker from "dockerode";
import type { ContainerInspectInfo } from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { missedExitCode } from "../../../core/model/missed-exit.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { createAgent, createClient } from "./engine-client.ts";
import { statusCodeOf, unreachable } from "./engine-error.ts";

/** The exit code of a process killed by a signal is this value plus the signal number. */
const signalStatusMin = 128;
const timeoutMs: Millis = 120_000;

/**
 * Whether a container has stopped gracefully before the engine's current start. Throws a retryable error while the engine
 * is down or shutting down.
 */
export async function wasStoppedByShutdown(
  socketPath: string,
  info: ContainerInspectInfo,
  signal: AbortSignal,
): Promise<boolean> {
  if (!hasStoppedGracefully(info)) return false;
  return await askEngine(
    socketPath,
    signal,
    async (docker) =>
      (await hasEndedBeforeStart(docker, info)) &&
      (await docker.info()).LiveRestoreEnabled !== true,
  );
}

/** Whether the engine found the container gone when it started, as after a power failure. Throws like `wasStoppedByShutdown`. */
export async function wasLostWithHost(
  socketPath: string,
  info: ContainerInspectInfo,
  signal: AbortSignal,
): Promise<boolean> {
  if (info.State.ExitCode !== missedExitCode) return false;
  return await askEngine(socketPath, signal, (docker) => hasEndedBeforeStart(docker, info));
}

async function hasEndedBeforeStart(
  docker: Docker,
  { State }: ContainerInspectInfo,
): Promise<boolean> {
  const startedAt = Date.parse((await docker.getNetwork("bridge").inspect()).Created);
  // A start time in the future means that the clock has been set back.
  return Date.parse(State.FinishedAt) < startedAt && startedAt <= Date.now();
}

async function askEngine(
  socketPath: string,
  signal: AbortSignal,
  ask: (docker: Docker) => Promise<boolean>,
): Promise<boolean> {
  // Use a new connection. An engine that is shutting down refuses those, but may still respond on open ones.
  const docker = createClient({ socketPath, agent: createAgent(), timeout: timeoutMs });
  try {
    return await orAborted(ask(docker), signal);
  } catch (error) {
    signal.throwIfAborted();
    // The engine runs with --bridge=none.
    if (statusCodeOf(error) !== undefined) return false;
    throw unreachable(socketPath, error);
  }
}

function hasStoppedGracefully({ Config, State }: ContainerInspectInfo): boolean {
  const name = (Config as { StopSignal?: string }).StopSignal?.toUpperCase() || "SIGTERM";
  const numbers: Readonly<Record<string, number>> = constants.signals;
  const stopSignal = numbers[name] ?? numbers[`SIG${name}`] ?? Number(name);
  return !State.OOMKilled && [0, signalStatusMin + stopSignal].includes(State.ExitCode);
}
