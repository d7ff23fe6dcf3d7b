// Measures a path in bytes per second of CPU time, which varies far less than bytes per second.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { runOrThrow } from "../../lib/base/run.ts";

export const streamPort = 5201;
/** Short transfers let the paths alternate faster than the machine's speed drifts. */
const transferSize = "256M";
/** Both ends share one core, so that the scheduler's placement does not affect the result. */
const iperf = ["iperf3", "--affinity", "0"];

export interface NetworkPath {
  readonly name: string;
  /** The command prefixes that enter each end's network namespace. */
  readonly client: readonly string[];
  readonly server: readonly string[];
  readonly address: string;
  /** A published port that forwards to `streamPort`. */
  readonly port?: number;
}

/** The server sends, as is typical. Linux charges a packet's whole path through virtual interfaces to its sender. */
export async function measureThroughput(path: NetworkPath): Promise<number> {
  const [enter = "", ...serving] = [...path.server, ...iperf, "--port", String(streamPort)];
  const server = spawn(enter, [...serving, "--server", "--one-off", "--forceflush"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(server, "close");
  try {
    await Promise.race([once(server.stdout, "data"), closed]);
    const rate = await download(path);
    await closed;
    return rate;
  } finally {
    server.kill("SIGKILL");
  }
}

/** Uses CUBIC, the Linux default, whatever this machine's setting is. */
async function download({ address, client, name, port }: NetworkPath): Promise<number> {
  const target = ["--client", address, "--port", String(port ?? streamPort)];
  const flags = ["--reverse", "--bytes", transferSize, "--congestion", "cubic", "--json"];
  const [enter = "", ...words] = [...client, ...iperf, ...target, ...flags];
  const { end, error } = JSON.parse((await runOrThrow(enter, words)).stdout);
  if (error !== undefined) throw new Error(`iperf3, ${name}: ${error}`);
  const { bytes, seconds } = end.sum_received;
  const percent = end.cpu_utilization_percent.host_total + end.cpu_utilization_percent.remote_total;
  return bytes / ((seconds * percent) / 100);
}
