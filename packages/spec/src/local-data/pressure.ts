// Resource shortages that a node reports about itself, in an engine label.
import type { Node } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";

export const pressures = ["disk", "inodes", "memory"] as const;

export type Pressure = (typeof pressures)[number];

/** Returns nothing for a node that is down, whose last report may be outdated. */
export function pressuresOf({ description, status }: Node): readonly Pressure[] {
  const text = readLabel(description?.engine?.labels, reportedLabels.pressure);
  if (text === undefined || status.state === "DOWN") return [];
  return pressures.filter((pressure) => text.split(",").includes(pressure));
}
