import { monitorEventLoopDelay } from "node:perf_hooks";
import type { HttpListenerOptions } from "../net/http-listener.ts";
import { version } from "../version.ts";
import { Profiler } from "./profiles.ts";

/** The pages served by `--listen-debug`, at the same paths as in Go programs. */
export function createDebugPages(): HttpListenerOptions["pages"] {
  const profiler = new Profiler();
  const eventLoopDelay = monitorEventLoopDelay();
  eventLoopDelay.enable();
  return {
    "/debug/pprof/profile": (query, signal) => profiler.record("cpu", query, signal),
    "/debug/pprof/heap": (query, signal) => profiler.record("heap", query, signal),
    // Omits the command line and the environment, which may contain keys and tokens.
    "/debug/vars": () => {
      const { max, mean } = eventLoopDelay;
      eventLoopDelay.reset();
      const variables = {
        version,
        node: process.version,
        uptimeSeconds: process.uptime(),
        memoryBytes: process.memoryUsage(),
        cpuMicroseconds: process.cpuUsage(),
        /** Since the previous request. */
        eventLoopDelayMs: { max: max / 1e6, mean: mean / 1e6 },
        activeResources: countEach(process.getActiveResourcesInfo()),
      };
      return { contentType: "application/json", text: JSON.stringify(variables, undefined, 2) };
    },
  };
}

function countEach(names: readonly string[]): Readonly<Record<string, number>> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return Object.fromEntries(counts);
}
