import type { Node, Task } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";
import { writesLocalData } from "./local-volumes.ts";

/** Long enough for a physical server to boot. */
const rebootWaitMs = 5 * 60_000;

/** How long the task waits for a node that is down because it was shut down cleanly. A drain ends the wait. */
export function findRebootWaitMs({ spec }: Task, node: Node | undefined): number {
  if (node === undefined || node.spec.availability === "DRAIN") return 0;
  const isClean = readLabel(node.description?.engine?.labels, reportedLabels.shutDown) === "true";
  return isClean && writesLocalData(spec) ? rebootWaitMs : 0;
}
