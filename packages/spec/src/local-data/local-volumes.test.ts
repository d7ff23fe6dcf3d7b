import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { defaultStickyVolumesPolicy } from "../policies/index.ts";
import { aDatabase } from "../records/testing/objects.ts";
import { hasStickyVolumes } from "./local-volumes.ts";

test.each([
  [{ replicated: { replicas: 1 } }, true],
  [{ global: {} }, false],
  [{ replicatedJob: {} }, false],
])("the swarm's default makes the volumes of %j sticky: %s", (mode, isSticky) => {
  const spec = getCodec("ServiceSpec").create({ task: aDatabase().spec.task, ...mode });
  const labels = { [defaultStickyVolumesPolicy.label]: "true" };
  const cluster = getCodec("ClusterSpec").create({ annotations: { labels } });
  expect(hasStickyVolumes(spec, cluster)).toBe(isSticky);
});
