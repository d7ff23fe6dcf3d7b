// The fault matrix: takes swarmd, Docker's swarm mode and Nomad through faults of hosts that are sick but not dead.
import { setMaxListeners } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describeError, runOrThrow, say } from "../lib/base/run.ts";
import { ensureCondaProgram, hasCondaProgramsFor } from "../lib/debian/conda-programs.ts";
import { ensureNewestEngine } from "../lib/debian/debian-engine.ts";
import { hasProgramsFor, hostPrograms } from "../lib/debian/test-programs.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { removeNomadCgroups } from "./everyday/nomad-cluster.ts";
import { measureAddress } from "./faults/floating-ip/measure.ts";
import { measureSite } from "./faults/ha/measure.ts";
import type { Programs } from "./faults/lab.ts";
import type { FaultOptions } from "./faults/options.ts";
import type { System } from "./faults/orchestrator.ts";
import { measureSystemd } from "./faults/systemd/rows.ts";
import { formatRow, type Results, tableHead } from "./faults/table.ts";
import { type Outcome, type Row, runTrial } from "./faults/trial.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";

const buildTimeoutMs = 300_000;

/** Prints its own table, because a row is one run with several figures. */
export async function measureFaults({
  signal,
  faults,
}: Place & { readonly faults: FaultOptions }): Promise<readonly Figure[]> {
  if (!hasNetworkLabFor("faults") || !hasProgramsFor("faults", hostPrograms)) return [];
  using copy = mkdtempDisposableSync(join(tmpdir(), "swarmkit-faults-"));
  // Another run may rebuild the programs while this one starts them.
  const script =
    '"$0" --conditions=@swarmkit/source scripts/build.ts && cp -r packages/swarmd/dist/. "$1"';
  await runOrThrow("flock", ["scripts/build.ts", "sh", "-c", script, process.execPath, copy.path], {
    timeoutMs: buildTimeoutMs,
  });
  const swarmd = join(copy.path, "swarmd.cjs");
  if (faults.rows.length > 0) await runMatrix(faults, swarmd, signal);
  if (faults.siteRows.length > 0) await measureSite(faults.siteRows, swarmd, signal);
  if (faults.addressRows.length > 0) await measureAddress(faults.addressRows, swarmd, signal);
  if (faults.systemdRows.length > 0) await measureSystemd(faults.systemdRows, signal);
  return [];
}

export async function runMatrix(
  options: FaultOptions,
  swarmd: string,
  signal: AbortSignal,
): Promise<void> {
  const systems = options.systems.filter(
    (system) => system !== "nomad" || hasCondaProgramsFor("the comparison with Nomad", ["nomad"]),
  );
  const nomad = systems.includes("nomad") ? await ensureCondaProgram("nomad") : undefined;
  const programs = { engine: await ensureNewestEngine(), swarmd };
  setMaxListeners(0, signal);
  process.stdout.write(
    `Docker Engine ${programs.engine.version}, one run per row.\n\n${tableHead}`,
  );
  const queue = options.rows.values();
  let starting = Promise.resolve();
  const lanes = Array.from(
    { length: Math.min(options.parallel, options.rows.length) },
    async () => {
      for (const row of queue) {
        // Starting clusters takes most of the CPU time, so only one row does it at a time.
        const [previous, started] = [starting, Promise.withResolvers<void>()];
        starting = started.promise;
        await previous;
        const results = await runRow(row, systems, programs, signal, started.resolve);
        if (signal.aborted) return;
        process.stdout.write(formatRow(row.name, results));
      }
    },
  );
  await Promise.all(lanes);
  process.stdout.write("\n");
  if (nomad !== undefined) await removeNomadCgroups(nomad);
  signal.throwIfAborted();
}

async function runRow(
  row: Row,
  systems: readonly System[],
  programs: Programs,
  signal: AbortSignal,
  onStarted: () => void,
): Promise<Results> {
  say(`faults: ${row.name}: starting the clusters`);
  const trials = systems.map((system) => ({ system, ready: Promise.withResolvers<void>() }));
  const allReady = Promise.all(trials.map(({ ready }) => ready.promise)).then(onStarted);
  const results = trials.map(async ({ system, ready }) => {
    const awaitPeers = (): Promise<void> => {
      ready.resolve();
      return allReady;
    };
    try {
      signal.throwIfAborted();
      const reason = row.notFor?.[system];
      if (reason !== undefined) return [system, `n/a: ${reason}`] as const;
      return [system, await runTrial(row, system, programs, signal, awaitPeers)] as const;
    } catch (error) {
      process.exitCode = 1;
      const errors = error instanceof SuppressedError ? [error.suppressed, error.error] : [error];
      const message = `FAILED: ${errors.map(describeError).join("; ")}`;
      if (!signal.aborted) say(`faults: ${row.name}: ${system}: ${message}`);
      return [system, message] as const;
    } finally {
      ready.resolve();
    }
  });
  return new Map<System, Outcome | string>(await Promise.all(results));
}
