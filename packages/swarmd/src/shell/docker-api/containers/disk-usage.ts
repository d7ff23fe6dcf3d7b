// `docker system df`, aggregated over all nodes.
import { type DiskUsage, summarizeDiskUsage } from "../../../core/docker-api/disk-summary.ts";
import { isAsked } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import type { Engines } from "./engines.ts";
import { type ListedImage, mergeImages, sum } from "./images.ts";
import { type LocalVolume, mergeVolumes } from "./volumes.ts";

/** The API version that introduced totals per object type. */
const summariesSince = 52;

interface EngineUsage {
  readonly LayersSize?: number;
  readonly Images?: readonly ListedImage[] | null;
  readonly Containers?: DiskUsage["Containers"] | null;
  readonly Volumes?: readonly LocalVolume[] | null;
  readonly BuildCache?: DiskUsage["BuildCache"] | null;
}

export function diskRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    { method: "GET", path: "/system/df", answer: (call) => open(call).answerAll(measureDisks) },
  ];
}

async function measureDisks(engines: Engines): Promise<object> {
  const { call } = engines;
  const { answers } = await engines
    .with({ version: Math.min(call.version, summariesSince - 1) })
    .askAll<EngineUsage>(`/system/df?${call.query}`, call.redaction.parse);
  const parts = answers.map(({ value }) => value);
  const usage = {
    LayersSize: sum(parts.map(({ LayersSize = 0 }) => LayersSize)),
    Images: mergeImages(parts.flatMap(({ Images }) => Images ?? [])),
    Containers: parts.flatMap(({ Containers }) => Containers ?? []),
    Volumes: mergeVolumes(
      parts.flatMap(({ Volumes }) => Volumes ?? []),
      call,
    ),
    BuildCache: parts.flatMap(({ BuildCache }) => BuildCache ?? []),
  };
  if (call.version < summariesSince) return usage;
  const isVerbose = isAsked(call, "verbose");
  return { ...(!isVerbose && usage), ...summarizeDiskUsage(usage, isVerbose) };
}
