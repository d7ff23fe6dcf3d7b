// `docker system prune` and the individual prune commands, on all nodes.

import { answerPlainJson } from "../http/answer.ts";
import type { ApiCall, Route } from "../http/route.ts";
import type { Engines, NodeAnswer } from "./engines.ts";
import { sum } from "./images.ts";
import { pruneContainers } from "./prune-containers.ts";
import type { PruneReport } from "./prune-report.ts";
import { pruneVolumes } from "./prune-volumes.ts";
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
        const engines = open(call);
        const path = `/images/prune?${call.query}`;
        const reports = await engines.commandAll<PruneReport>("POST", path);
        const removed = reports.flatMap(({ value }) => value.ImagesDeleted ?? []);
        const different = new Map(removed.map((item) => [JSON.stringify(item), item]));
        return answerPlainJson({ ImagesDeleted: [...different.values()], ...sumUp(reports) });
      },
    },
    {
      method: "POST",
      path: "/volumes/prune",
      answer: async (call) => {
        const engines = open(call);
        const reports = await engines.atAll((node) => pruneVolumes(engines, node));
        const names = new Set<string>();
        for (const { node, value } of reports) {
          for (const name of value.VolumesDeleted ?? []) {
            await forgetVolume(engines.swarm, name, [node.id]);
            names.add(name);
          }
        }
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

function sumUp(reports: readonly NodeAnswer<PruneReport>[]): Pick<PruneReport, "SpaceReclaimed"> {
  return { SpaceReclaimed: sum(reports.map(({ value }) => value.SpaceReclaimed)) };
}
