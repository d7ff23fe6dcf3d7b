// A deployment that is held or detached can still fail, so it must not remove what a rollback would need.

import { isUpdateHeld } from "@swarmkit/spec/releases";
import type { CommandContext } from "../../operations/command/context.ts";
import { listReferences } from "../../operations/history/obstacles.ts";
import type { Prepared } from "../check/plan-and-check.ts";
import {
  describeDifferences,
  judgeHistory,
  judgeStack,
  specsOf,
} from "../history/judge-revisions.ts";
import type { Removal } from "../plan/find-removals.ts";
import { ofStack } from "../present.ts";

/** Returns the removals of a deployment's last plan that are safe now. */
export function listSafeRemovals(
  { report }: CommandContext,
  { input, plan }: Prepared,
  isDetached: boolean,
): readonly Removal[] {
  const { history, initial, present } = input;
  const { removals, stack } = plan;
  if (removals.length === 0) return removals;
  const before = specsOf(initial, stack);
  // A canceled deployment can leave a new service at its hook, which must not keep itself from being pruned.
  const isHeld = ofStack(present.services, stack).some(
    (it) => isUpdateHeld(it) && removals.every(({ id }) => id !== it.id),
  );
  const mayFail = isDetached
    ? judgeStack(present, stack) !== "deployed" ||
      describeDifferences(before, specsOf(present, stack)).length > 0
    : isHeld;
  if (!mayFail) return removals;
  const lastGood = judgeHistory(history, initial, stack).findLast(
    ({ outcome }) => outcome === "deployed",
  );
  // The state before this deployment becomes a revision too, if another client has made it.
  const specs = [...(lastGood?.specs ?? []), ...before];
  const needed = new Set(specs.flatMap((spec) => listReferences(spec)).map(([id]) => id));
  // The tasks that a hold keeps on the old version may still call a pruned service.
  if (isHeld) for (const { id, kind } of removals) if (kind === "service") needed.add(id);
  for (const { id, isOldVersion, kind, name } of removals) {
    if (needed.has(id) && isOldVersion !== true)
      report({
        kind: "note",
        text: `${kind} ${name} is kept for ${kind === "service" ? "the old version" : "a rollback"}; deploy with --prune again when the update has completed`,
      });
  }
  return removals.filter(({ id }) => !needed.has(id));
}
