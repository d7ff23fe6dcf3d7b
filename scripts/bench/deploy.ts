// Compares `swarmctl stack deploy` with `docker stack deploy` on two hosts, from the start of the CLI until the tasks run.
import { say } from "../lib/base/run.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { orderOfSides, type Pair } from "./baseline.ts";
import { roundTripMs } from "./deploy/ssh-link.ts";
import { replicas, type Scenario, StackHosts, type Timing } from "./deploy/stack-hosts.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const programs = ["swarmd", "Docker"] as const;
const scenarios: Readonly<Record<Scenario, string>> = {
  new: "new network",
  existing: "existing network",
  ssh: `new network, SSH with a ${roundTripMs} ms round trip`,
};
const kinds = Object.keys(scenarios) as readonly Scenario[];

export async function measureDeploy({ signal }: Place, rounds: number): Promise<readonly Figure[]> {
  const what = "deploy";
  if (!(hasGoEngine(what) && hasNetworkLabFor(what) && hasProgramsFor(what, ["sshd"]))) return [];
  const sides: StackHosts[] = [];
  const timings: Record<Scenario, Pair<Timing[]>> = {
    new: [[], []],
    existing: [[], []],
    ssh: [[], []],
  };
  const requests: Figure[] = [];
  try {
    for (const program of programs) sides.push(await StackHosts.start(program, signal));
    for (const [index, side] of sides.entries()) {
      const name = index === 0 ? "requests of a deployment, new network" : "- Docker";
      requests.push({ name, unit: "", summary: summarize([await side.countRequests()]) });
    }
    for (let round = 0; round < rounds; round += 1) {
      for (const kind of kinds) {
        for (const side of orderOfSides(round)) {
          const timing = await sides[side]?.deploy(kind + round, kind);
          if (timing === undefined) throw new Error(`${programs[side]} has no hosts`);
          say(`${what}: ${programs[side]}, ${scenarios[kind]}: ${timing.runningMs} ms`);
          timings[kind][side].push(timing);
        }
      }
      await Promise.all(sides.map((side) => side.remove(kinds.map((it) => it + round))));
    }
  } finally {
    await Promise.all(sides.map((side) => side.destroy()));
  }
  return [
    ...kinds.flatMap((kind) =>
      compare(`deploy ${replicas} tasks, ${scenarios[kind]}`, timings[kind], "runningMs"),
    ),
    ...compare("until the CLI exits, new network", timings.new, "exitMs"),
    ...compare(`until the CLI exits, ${scenarios.ssh}`, timings.ssh, "exitMs"),
    ...requests,
  ];
}

function compare(name: string, timings: Pair<Timing[]>, field: keyof Timing): readonly Figure[] {
  const [own = [], docker = []] = timings.map((side) => side.map((timing) => timing[field]));
  return [
    { name, unit: "ms", summary: summarize(own) },
    { name: "- Docker", unit: "ms", summary: summarize(docker) },
    { name: "- swarmd / Docker", unit: "×", summary: summarize(ratios(own, docker)) },
  ];
}
