// Tells a container that the engine stopped while it shut down from one that exited by itself. The engine records no
// such reason, but it stops all containers before it exits, and it creates its default bridge network when it starts.
import { constants } from "node:os";
import type { ContainerInspectInfo } from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { createAgent, createClient } from "./engine-client.ts";
import { statusCodeOf, unreachable } from "./engine-error.ts";
import { orAborted } from "./or-aborted.ts";

/** A shell reports the signal that ended a process as this plus the signal's number. */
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
  // An engine that shuts down accepts no new connection, but may still answer on an open one.
  const docker = createClient({ socketPath, agent: createAgent(), timeout: timeoutMs });
  try {
    const { Created } = await orAborted(docker.getNetwork("bridge").inspect(), signal);
    const startedAt = Date.parse(Created);
    // A start in the future means that the clock was set back since.
    if (!(Date.parse(info.State.FinishedAt) < startedAt && startedAt <= Date.now())) return false;
    return (await orAborted(docker.info(), signal)).LiveRestoreEnabled !== true;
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
