// Reads the usage of containers from Docker Engine. A call takes up to a second on older engines, so these calls stay
// out of the connection pools that start and stop tasks.
import { setMaxListeners } from "node:events";
import { get, type IncomingMessage } from "node:http";
import type { Task } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { workingSet } from "../../../core/usage/kernel-files.ts";
import { sumPairs, type UsageCounters } from "../../../core/usage/usage.ts";
import type { Clock } from "../../base/clock.ts";
import { readBody } from "../../base/net/read-body.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { TaskReadings } from "../executor/port.ts";

const callsMax = 64;
/** For all containers together. It is shorter than the sampling interval. */
const timeoutMs: Millis = 4500;
const statsBytesMax = 1024 * 1024;

interface EngineStats {
  readonly cpu_stats?: { readonly cpu_usage?: { readonly total_usage?: number } };
  readonly memory_stats?: {
    readonly usage?: number;
    readonly stats?: { readonly total_inactive_file?: number; readonly inactive_file?: number };
  };
  readonly blkio_stats?: {
    readonly io_service_bytes_recursive?: readonly { op: string; value: number }[] | null;
  };
  readonly networks?: Readonly<Record<string, { rx_bytes: number; tx_bytes: number }>>;
}

export async function readEngineStats(
  tasks: readonly Task[],
  socketPath: string,
  clock: Clock,
): Promise<TaskReadings> {
  const calls = new Semaphore(callsMax);
  const abort = new AbortController();
  setMaxListeners(0, abort.signal);
  const cancelTimer = clock.setTimer(clock.now() + timeoutMs, () => abort.abort());
  const counters = new Map<string, UsageCounters>();
  let problem: string | undefined;
  const read = async ({ id, status }: Task): Promise<void> => {
    try {
      const stats = await fetchStats(socketPath, status.container?.containerId ?? "", abort.signal);
      const reading = toCounters(stats, clock.now());
      if (reading !== undefined) counters.set(id, reading);
    } catch (error) {
      const reason = abort.signal.aborted
        ? `no response within ${timeoutMs / 1000} s`
        : (error as Error).message;
      problem = `cannot get the usage of its tasks from Docker Engine: ${reason}`;
    }
  };
  await Promise.all(tasks.map((task) => calls.run(() => read(task))));
  cancelTimer();
  return { counters, problem };
}

async function fetchStats(
  socketPath: string,
  containerId: string,
  signal: AbortSignal,
): Promise<EngineStats> {
  signal.throwIfAborted();
  const path = `/containers/${encodeURIComponent(containerId)}/stats?stream=0&one-shot=1`;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get({ socketPath, path, signal, agent: false }, resolve).on("error", reject);
  });
  const body = await readBody(response, statsBytesMax);
  if (response.statusCode === 404) return {};
  if (response.statusCode !== 200) throw new Error(`HTTP status ${response.statusCode}`);
  // The body is empty if the container is removed during the call.
  return JSON.parse(body.toString() || "{}");
}

/** Returns undefined for a container that has exited. */
function toCounters(stats: EngineStats, atMs: Millis): UsageCounters | undefined {
  const nanoseconds = stats.cpu_stats?.cpu_usage?.total_usage;
  if (!nanoseconds) return undefined;
  const { usage = 0, stats: memory } = stats.memory_stats ?? {};
  const transferred = (operation: string): number =>
    (stats.blkio_stats?.io_service_bytes_recursive ?? [])
      .filter(({ op }) => op.toLowerCase() === operation)
      .reduce((sum, { value }) => sum + value, 0);
  const { networks } = stats;
  return {
    atMs,
    cpuSeconds: nanoseconds / 1e9,
    memoryBytes: workingSet(usage, memory?.total_inactive_file ?? memory?.inactive_file ?? 0),
    disk: [transferred("read"), transferred("write")],
    network:
      networks && sumPairs(Object.values(networks).map((one) => [one.rx_bytes, one.tx_bytes])),
  };
}
