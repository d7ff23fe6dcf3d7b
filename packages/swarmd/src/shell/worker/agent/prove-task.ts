// Keeps a task STARTING, and so out of load balancing, until it has met the proof that the leader has asked for.
import type { Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { listAddresses, type Proof, proofPortsMax } from "@swarmkit/spec/proof";
import type { Millis } from "../../../core/lib/time.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import {
  type Controller,
  ExecutorError,
  type TaskExit,
  type TaskPorts,
  UnhealthyError,
} from "../executor/port.ts";

/** How long after its period a task may take to open its ports. The old task serves in the meantime. */
export const listenMsMax: Millis = 120_000;
const probeEveryMs: Millis = 1000;

export interface ProofOptions {
  readonly task: Task;
  readonly proof: Proof;
  readonly controller: Pick<Controller, "wait" | "shutdown" | "exposedPorts">;
  readonly connect: TaskPorts | undefined;
  readonly clock: Clock;
}

/** Takes a started task. Returns its exit if it has ended first. A task that fails otherwise is stopped. */
export async function proveTask(
  options: ProofOptions,
  outer: AbortSignal,
): Promise<TaskExit | undefined> {
  const { controller } = options;
  const over = new AbortController();
  const signal = AbortSignal.any([outer, over.signal]);
  const [exit, closed] = [controller.wait(signal), findClosedPort(options, signal)];
  let result: TaskExit | string | undefined;
  try {
    result = await Promise.race([exit, closed]);
  } catch (error) {
    if (!(error instanceof UnhealthyError)) throw error;
    result = error.message;
  } finally {
    over.abort(abortReason);
    // A controller runs one call at a time.
    await Promise.allSettled([exit]);
  }
  outer.throwIfAborted();
  if (typeof result !== "string") return result;
  await controller.shutdown(outer);
  throw new ExecutorError("failed", result);
}

/** Returns the task's error if a port stays closed. A port on which the old task accepts nothing is not awaited. */
async function findClosedPort(
  options: ProofOptions,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { clock, proof, task } = options;
  await pause(clock, proof.periodMs, signal);
  const deadline = clock.now() + listenMsMax;
  // Not the loopback address: clients cannot reach a server that is bound to it.
  const own = listAddresses(task);
  for (const [ports, oldPorts] of own.length > 0 ? await listAwaited(options) : []) {
    if (await accepts(options, own, ports, signal)) continue;
    if (!(await accepts(options, proof.peers, oldPorts, signal))) continue;
    do {
      if (clock.now() >= deadline)
        return `the task did not accept connections on port ${ports.join(" or ")}, unlike the previous version; check its port and listen address, or give ${proof.ports.length > 0 ? "a slow start" : "a slow start or a new port"} a health check`;
      await pause(clock, probeEveryMs, signal);
    } while (!(await accepts(options, own, ports, signal)));
  }
  return undefined;
}

/**
 * Returns groups of ports, of each of which the task must open one. The spec of a service that only other services call
 * names no port, so its image has to. An image may expose ports that a version does not use.
 */
async function listAwaited({
  controller,
  proof,
}: ProofOptions): Promise<readonly (readonly [own: readonly number[], old: readonly number[]])[]> {
  if (proof.ports.length > 0) return proof.ports.map(([own, old]) => [[own], [old]]);
  const exposed = (await controller.exposedPorts?.())?.slice(0, proofPortsMax) ?? [];
  return [[exposed, exposed]];
}

/** Connects from inside the task's network namespace. Each address has its own attempt, because a network may drop it. */
async function accepts(
  { connect, task }: ProofOptions,
  hosts: readonly string[],
  ports: readonly number[],
  signal: AbortSignal,
): Promise<boolean> {
  for (const [host, port] of hosts.flatMap((it) => ports.map((port) => [it, port] as const))) {
    signal.throwIfAborted();
    // The wait reports why a container has stopped serving.
    const socket = await connect?.(taskName(task), port, signal, [host]).catch(() => undefined);
    if (typeof socket !== "object") continue;
    socket.destroy();
    return true;
  }
  return false;
}
