// `docker system df`, aggregated over all nodes.
import { answerPlainJson } from "../http/answer.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { type Engines, hostOf } from "./engines.ts";
import { parserFor, withoutOptions } from "./for-readers.ts";
import { type ListedImage, mergeImages, sum } from "./images.ts";

interface NamedVolume {
  readonly Name: string;
}

interface DiskUsage {
  readonly LayersSize?: number;
  readonly Images?: readonly ListedImage[] | null;
  readonly Containers?: readonly unknown[] | null;
  readonly Volumes?: readonly NamedVolume[] | null;
  readonly BuildCache?: readonly unknown[] | null;
}

export function diskRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    {
      method: "GET",
      path: "/system/df",
      answer: async (call) => {
        const path = `/system/df?${call.query}`;
        const { answers } = await open(call).askAll<DiskUsage>(path, parserFor(call));
        const parts = answers.map(({ value }) => value);
        return answerPlainJson({
          LayersSize: sum(parts.map(({ LayersSize = 0 }) => LayersSize)),
          Images: mergeImages(parts.flatMap(({ Images }) => Images ?? [])),
          Containers: parts.flatMap(({ Containers }) => Containers ?? []),
          Volumes: answers.flatMap(({ node, value }) =>
            (value.Volumes ?? []).map((volume) => ({
              ...withoutOptions(volume, call),
              Name: `${hostOf(node)}/${volume.Name}`,
            })),
          ),
          BuildCache: parts.flatMap(({ BuildCache }) => BuildCache ?? []),
        });
      },
    },
  ];
}
