// The container and image counts of `docker info`.
import { countTaskContainers } from "../../../core/docker-api/store-usage.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { isDeployer } from "../http/route.ts";
import type { SystemCounts } from "../swarm/system.ts";
import type { Engines } from "./engines.ts";
import { type ListedImage, sum } from "./images.ts";

/** Clients call `info` often, so a larger swarm reports only its tasks. */
const askedNodesMax = 100;
/** Slower nodes are left out. */
const countMsMax: Millis = 2000;

type EngineCounts = Pick<
  SystemCounts,
  "ContainersRunning" | "ContainersPaused" | "ContainersStopped"
>;

export async function countContainers(engines: Engines): Promise<SystemCounts> {
  const isConfined = isDeployer(engines.call);
  const isAsked = !isConfined && (await engines.nodes()).length <= askedNodesMax;
  const signal = AbortSignal.any([engines.call.signal, AbortSignal.timeout(countMsMax)]);
  const brief = engines.with({ signal });
  const [infos, images] = await Promise.all([
    isAsked ? brief.tryAll<EngineCounts>("/info") : { answers: [] },
    isAsked ? brief.tryAll<readonly ListedImage[]>("/images/json") : { answers: [] },
  ]);
  const askedIds = new Set(infos.answers.map(({ node }) => node.id));
  const tasks = isConfined
    ? countTaskContainers((await engines.swarm.call("ListTasks")).tasks)
    : engines.swarm.measure((view) =>
        countTaskContainers(
          view.find("task", { by: "all" }).filter((it) => !askedIds.has(it.nodeId)),
        ),
      );
  const total = (key: keyof EngineCounts): number =>
    sum(infos.answers.map(({ value }) => value[key]));
  const counts = {
    ContainersRunning: total("ContainersRunning") + tasks.running,
    ContainersPaused: total("ContainersPaused"),
    ContainersStopped: total("ContainersStopped") + tasks.stopped,
  };
  const imageIds = new Set(images.answers.flatMap(({ value }) => value.map(({ Id }) => Id)));
  // The Docker CLI prints these as they are, so they need the prefix.
  const warnings = (await engines.listWarnings()).map((it) => `WARNING: ${it}`);
  const Warnings = warnings.length === 0 ? null : warnings;
  return { Containers: sum(Object.values(counts)), ...counts, Images: imageIds.size, Warnings };
}
