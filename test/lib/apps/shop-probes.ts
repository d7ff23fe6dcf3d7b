// Reads what the shop's DNS probes (test/stacks/shop/probes.yaml) have seen.
import type { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";

/** One line of a probe's output. */
interface ProbeLine {
  readonly name: string;
  readonly atMs: number;
  readonly tookMs: number;
  readonly address?: string;
  readonly error?: string;
}

export interface Lookup extends ProbeLine {
  /** Who looked up which name, as `SERVICE on HOST: NAME`. */
  readonly series: string;
}

/** How many series there are: the names of both probes, on three hosts. */
export const seriesCount = 18;

/** The lookups of the running probes from `sinceMs` on, including those that are in progress now. */
export async function readLookups(
  hosts: ContainerHosts,
  sinceMs: number,
): Promise<readonly Lookup[]> {
  const nowMs = Date.now();
  let lookups: readonly Lookup[] = [];
  // A series has one lookup at a time, so a later one shows that the earlier ones have finished.
  const countFinished = async (): Promise<string> => {
    lookups = await readLogs(hosts, sinceMs);
    return String(listSeries(lookups.filter(({ atMs }) => atMs > nowMs)).length);
  };
  await hosts.until("every probe to report", countFinished, new RegExp(`^${seriesCount}$`));
  return lookups.filter(({ atMs }) => atMs >= sinceMs);
}

function listSeries(lookups: readonly Lookup[]): readonly string[] {
  return [...new Set(lookups.map(({ series }) => series))].sort();
}

async function readLogs(hosts: ContainerHosts, sinceMs: number): Promise<readonly Lookup[]> {
  const lookups: Lookup[] = [];
  for (const [host, engine] of hosts.engines) {
    for (const { name: container } of await engine.listContainers({ name: ["^shop_probe"] })) {
      const [service] = container.split(".");
      const log = await engine.docker("logs", "--since", String(sinceMs / 1000), container);
      for (const text of log.match(/.+/g) ?? []) {
        const line: ProbeLine = JSON.parse(text);
        lookups.push({ ...line, series: `${service} on ${host}: ${line.name}` });
      }
    }
  }
  return lookups;
}
