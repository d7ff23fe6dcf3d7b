// Compares `swarmctl stack deploy` with `docker stack deploy` on two hosts, from the start of the CLI until the tasks run.
import { say } from "../lib/base/run.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { orderOfSides, type Pair } from "./baseline.ts";
import { type NetworkAge, replicas, StackHosts } from "./deploy/stack-hosts.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const programs = ["swarmd", "Docker"] as const;
const networks: readonly NetworkAge[] = ["new", "existing"];

export async function measureDeploy({ signal }: Place, rounds: number): Promise<readonly Figure[]> {
  if (!hasGoEngine("deploy") || !hasNetworkLabFor("deploy")) return [];
  const sides: StackHosts[] = [];
  const times: Record<NetworkAge, Pair<number[]>> = { new: [[], []], existing: [[], []] };
  try {
    for (const program of programs) sides.push(await StackHosts.start(program, signal));
    for (let round = 0; round < rounds; round += 1) {
      for (const network of networks) {
        for (const side of orderOfSides(round)) {
          const elapsedMs = (await sides[side]?.deploy(network + round, network)) ?? Number.NaN;
          say(`deploy: ${programs[side]}, ${network} network: ${elapsedMs} ms`);
          times[network][side].push(elapsedMs);
        }
      }
      await Promise.all(sides.map((side) => side.remove(networks.map((it) => it + round))));
    }
  } finally {
    await Promise.all(sides.map(({ hosts }) => hosts.destroy()));
  }
  return networks.flatMap((network) => {
    const [own, docker] = times[network];
    return [
      { name: `deploy ${replicas} tasks, ${network} network`, unit: "ms", summary: summarize(own) },
      { name: "- Docker", unit: "ms", summary: summarize(docker) },
      { name: "- swarmd / Docker", unit: "×", summary: summarize(ratios(own, docker)) },
    ];
  });
}
