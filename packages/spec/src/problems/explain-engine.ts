// Explains a node on which swarmd is running but Docker Engine is not.
import type { Node, Task } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";
import { wireTexts } from "../text/index.ts";

/** False for a node that is down, whose last report may be outdated. */
export function isEngineDown({ description, status }: Node): boolean {
  const label = readLabel(description?.engine?.labels, reportedLabels.engineDown);
  return label === "true" && status.state !== "DOWN";
}

/** A task reports the outage before its node does, and a node of an earlier release never does. */
export function hasEngineError({ status }: Task): boolean {
  return wireTexts.engineUnreachable.parse(status.err) !== undefined;
}
