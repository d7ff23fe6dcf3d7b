// `docker system prune` and the individual prune commands, on all nodes.

import { readFilters } from "../../../core/docker-api/filters.ts";
import { answerPlainJson } from "../http/answer.ts";
import { take } from "../http/api-problem.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { readPruneRule } from "../swarm/prune-rule.ts";
import { type Engines, hostOf, type NodeAnswer } from "./engines.ts";
import { sum } from "./images.ts";
import type { PruneReport } from "./prune-report.ts";
import { pruneVolumes } from "./prune-volumes.ts";
import { removeRun } from "./remove-run.ts";
import { containerOf, hasEnded, listRuns } from "./run-services.ts";

export function pruneRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    {
      method: "POST",
      path: "/containers/prune",
      answer: async (call) =>
        answerPlainJson({ ContainersDeleted: await pruneRuns(open(call)), SpaceReclaimed: 0 }),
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
        const names = reports.flatMap(({ node, value }) =>
          (value.VolumesDeleted ?? []).map((name) => `${hostOf(node)}/${name}`),
        );
        return answerPlainJson({ VolumesDeleted: names, ...sumUp(reports) });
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

/** Prunes only `docker run` containers. The swarm removes the containers of services itself. */
async function pruneRuns(engines: Engines): Promise<readonly string[]> {
  const filters = take(
    readFilters(engines.call.query.get("filters"), ["label", "label!", "until"]),
  );
  const isUnwanted = take(readPruneRule(filters, Date.now()));
  const removed: string[] = [];
  for (const run of await listRuns(engines.swarm)) {
    const { id, meta, spec } = run.service;
    const labels = spec.task.container?.labels ?? {};
    const isRunning = run.tasks.some((task) => !hasEnded(task));
    if (isRunning || !isUnwanted({ labels, createdAt: meta.createdAt })) continue;
    await removeRun(engines, id);
    removed.push(containerOf(run) ?? id);
  }
  return removed;
}

function sumUp(reports: readonly NodeAnswer<PruneReport>[]): Pick<PruneReport, "SpaceReclaimed"> {
  return { SpaceReclaimed: sum(reports.map(({ value }) => value.SpaceReclaimed)) };
}
