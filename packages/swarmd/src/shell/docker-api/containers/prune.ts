// `docker system prune` and the individual prune commands, on all nodes.

import { answerPlainJson } from "../http/answer.ts";
import type { ApiCall, Route } from "../http/route.ts";
import type { Engines, NodeAnswer } from "./engines.ts";
import { sum } from "./images.ts";
import { pruneContainers } from "./prune-containers.ts";
import type { PruneReport } from "./prune-report.ts";
import { pruneVolumes } from "./prune-volumes.ts";
import { pruneImages, withoutRepeats } from "./remove-images.ts";
import { forgetVolume } from "./standalone/volume-locations.ts";

export function pruneRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    {
      method: "POST",
      path: "/containers/prune",
      answer: async (call) => answerPlainJson(await pruneContainers(open(call))),
    },
    {
      method: "POST",
      path: "/images/prune",
      answer: async (call) => {
        const reports = await pruneImages(open(call));
        const removed = reports.flatMap(({ value }) => value.ImagesDeleted ?? []);
        return answerPlainJson({ ImagesDeleted: withoutRepeats(removed), ...sumUp(reports) });
      },
    },
    {
      method: "POST",
      path: "/volumes/prune",
      answer: async (call) => {
        const reports = await pruneAllVolumes(open(call));
        const names = new Set(reports.flatMap(({ value }) => value.VolumesDeleted ?? []));
        return answerPlainJson({ VolumesDeleted: [...names], ...sumUp(reports) });
      },
    },
    {
      // There is no build cache, but `docker system prune` calls this endpoint.
      method: "POST",
      path: "/build/prune",
      answer: () => answerPlainJson({ CachesDeleted: null, SpaceReclaimed: 0 }),
    },
  ];
}

/** The swarm forgets the volumes that were pruned even if a node fails. */
async function pruneAllVolumes(engines: Engines): Promise<readonly NodeAnswer<PruneReport>[]> {
  const reports: NodeAnswer<PruneReport>[] = [];
  try {
    await engines.atAll(async (node) =>
      reports.push({ node, value: await pruneVolumes(engines, node) }),
    );
    return reports;
  } finally {
    const { swarm } = engines.detached();
    for (const { node, value } of reports) {
      for (const name of value.VolumesDeleted ?? []) await forgetVolume(swarm, name, [node.id]);
    }
  }
}

function sumUp(reports: readonly NodeAnswer<PruneReport>[]): Pick<PruneReport, "SpaceReclaimed"> {
  return { SpaceReclaimed: sum(reports.map(({ value }) => value.SpaceReclaimed)) };
}
