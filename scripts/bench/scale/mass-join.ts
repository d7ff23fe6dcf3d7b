// Simulates a data center starting up: many nodes join one manager at once. Measures the time until all are READY, and
// the manager's CPU time per node and per certificate. The nodes run in separate processes (many-nodes.ts).
import { say } from "../../lib/base/run.ts";
import { connect, entranceOf, type Managers, type Place, withManagers } from "../managers.ts";
import type { Figure } from "../report.ts";
import { ratios, summarize } from "../statistics.ts";
import { type Crowd, cpuMsOf, startNodes, waitForWorkers } from "./crowd.ts";
import type { ManyNodes } from "./many-nodes.ts";

const nodeCount = 500;

interface Costs {
  readonly elapsedMs: number;
  readonly cpuMs: number;
}

/** The measurements of each round, in order. Agents come last because they stay registered. */
const kinds = ["connections", "certificates", "agents"] as const;

export async function measureMassJoin(place: Place, rounds: number): Promise<readonly Figure[]> {
  const costs: Record<ManyNodes["as"], Costs[]> = { connections: [], certificates: [], agents: [] };
  for (let round = 1; round <= rounds; round += 1) {
    place.signal.throwIfAborted();
    await withManagers(place, { count: 1 }, async (managers) => {
      for (const kind of kinds) {
        const { cpuMs, elapsedMs } = await measure(managers, kind, place.signal);
        costs[kind].push({ cpuMs, elapsedMs });
        const told = `${elapsedMs.toFixed(0)} ms, manager CPU time ${cpuMs} ms`;
        say(`mass-join: round ${round}: ${nodeCount} ${kind}: ${told}`);
      }
    });
  }
  const cpuEach = (kind: ManyNodes["as"]): readonly number[] =>
    costs[kind].map(({ cpuMs }) => cpuMs / nodeCount);
  const [connection, certificate] = [cpuEach("connections"), cpuEach("certificates")];
  return [
    {
      name: `${nodeCount} nodes join at once: all READY`,
      unit: "ms",
      summary: summarize(costs.agents.map(({ elapsedMs }) => elapsedMs)),
    },
    { name: "manager's CPU time per node", unit: "ms", summary: summarize(cpuEach("agents")) },
    {
      name: "manager's CPU time per certificate",
      unit: "ms",
      summary: summarize(certificate),
    },
    { name: "manager's CPU time per connection", unit: "ms", summary: summarize(connection) },
    {
      name: "certificate / connection with one call",
      unit: "×",
      summary: summarize(ratios(certificate, connection)),
    },
  ];
}

async function measure(
  managers: Managers,
  as: ManyNodes["as"],
  signal: AbortSignal,
): Promise<Costs> {
  const { manager } = managers.swarm;
  const control = connect(manager);
  let crowd: Crowd | undefined;
  try {
    const entrance = await entranceOf(managers);
    const before = cpuMsOf(manager.process?.pid);
    const start = performance.now();
    crowd = await startNodes(entrance, { as, count: nodeCount, atOnce: nodeCount, signal });
    if (as === "agents") await waitForWorkers(control, nodeCount);
    const elapsedMs = performance.now() - start;
    return { elapsedMs, cpuMs: cpuMsOf(manager.process?.pid) - before };
  } finally {
    crowd?.stop();
    control.close();
  }
}
