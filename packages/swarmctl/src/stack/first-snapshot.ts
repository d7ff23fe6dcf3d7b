// The snapshot that the first plan of a deployment is made from.

import { tagRecords } from "@swarmkit/spec/images";
import type { CommandContext } from "../operations/command/context.ts";
import { volumeClaimFilter } from "./adopt/adopted-volumes.ts";
import { removedServiceFilter } from "./load/kept-images.ts";
import { loanFilter } from "./loans/lent-paths.ts";
import { loadSnapshot, type StackSnapshot } from "./snapshot.ts";

/** Adds the records that turn the files into specs. Later plans reuse those specs. */
export function loadFirstSnapshot(context: CommandContext, stack: string): Promise<StackSnapshot> {
  return loadSnapshot(context, stack, [
    loanFilter,
    volumeClaimFilter(stack),
    removedServiceFilter(stack),
    { namePrefixes: [tagRecords.namePrefix] },
  ]);
}
