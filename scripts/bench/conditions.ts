import { readFileSync } from "node:fs";
import { availableParallelism, cpus, freemem, loadavg, release, totalmem } from "node:os";
import type { Engine } from "../lib/engine/engine.ts";
import { callEngine } from "../lib/engine/engine-api.ts";

const bytesPerGib = 1024 ** 3;

/** Describes the environment in one line, because results from different machines are not comparable. */
export async function describeConditions(
  dockerVersion: string | undefined,
  engine: Engine | undefined,
  directory: string,
): Promise<string> {
  const gib = (bytes: number): string => (bytes / bytesPerGib).toFixed(1);
  const parts = [
    `${availableParallelism()} cores (${cpus()[0]?.model.trim() ?? "unknown"})`,
    `${gib(totalmem())} GiB memory, ${gib(freemem())} free`,
    `load ${loadavg()
      .map((load) => load.toFixed(1))
      .join(" ")} at the start`,
    `Linux ${release()}`,
    `Node ${process.versions.node}`,
    `state on ${fileSystemOf(directory)}`,
  ];
  if (engine !== undefined) parts.push(await describeEngine(engine));
  else if (dockerVersion !== undefined) parts.push(`Docker ${dockerVersion}`);
  return parts.join("; ");
}

/** Starts measuring CPU steal time. The returned function reports the share stolen since this call. */
export function watchStolenTime(): () => string {
  const before = readCpuTicks();
  return () => {
    const { all, stolen } = readCpuTicks();
    const percent = (100 * (stolen - before.stolen)) / Math.max(1, all - before.all);
    return `${percent.toFixed(0)} % of the CPU time stolen`;
  };
}

/** The first eight counters add up to the total CPU time. The eighth is steal time. */
function readCpuTicks(): { readonly all: number; readonly stolen: number } {
  const counts = readFileSync("/proc/stat", "utf8").split(/\s+/, 9).slice(1).map(Number);
  return { all: counts.reduce((sum, count) => sum + count, 0), stolen: counts.at(-1) ?? 0 };
}

async function describeEngine({ socketPath, version, isPrivate }: Engine): Promise<string> {
  const text = await callEngine(socketPath, { method: "GET", path: "/info" });
  const info = JSON.parse(text) as { readonly Driver: string; readonly DefaultRuntime: string };
  const whose = isPrivate ? "started for this run" : "already running";
  return `Docker ${version} (${whose}; storage ${info.Driver}, runtime ${info.DefaultRuntime})`;
}

/** Returns the type of the file system that contains a path. */
function fileSystemOf(path: string): string {
  let best = { place: "", type: "unknown" };
  for (const line of readFileSync("/proc/self/mounts", "utf8").split("\n")) {
    const [, place = "", type = ""] = line.split(" ");
    const isAbove = path === place || path.startsWith(place === "/" ? "/" : `${place}/`);
    if (isAbove && place.length >= best.place.length) best = { place, type };
  }
  return best.type;
}
