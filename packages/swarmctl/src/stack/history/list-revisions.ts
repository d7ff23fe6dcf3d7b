import { isUndecided } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { checkStackVisible } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { withMissing } from "../../operations/history/obstacles.ts";
import { loadPresent } from "../present.ts";
import { describeOutdated } from "../stored/project-files.ts";
import { findStoredProject } from "../stored/variables.ts";
import { isSameRelease, judgeHistory, specsOf } from "./judge-revisions.ts";
import { loadStackHistory, type StackRevision } from "./stack-history.ts";

interface StackRevisions {
  /** Oldest first. `missing` lists the objects that a rollback would lack. */
  readonly revisions: readonly (StackRevision & { readonly missing: readonly string[] })[];
  /** Empty if the last revision describes the stack as it is now. */
  readonly notes: readonly string[];
}

/** Throws CliError if the stack does not exist. */
export async function listRevisions(
  context: CommandContext,
  stack: string,
): Promise<StackRevisions> {
  const [stored, present, project] = await Promise.all([
    loadStackHistory(context.client, stack),
    loadPresent(context, stack),
    findStoredProject(context.client, stack),
  ]);
  const specs = specsOf(present, stack);
  const history = judgeHistory(stored, present, stack);
  const latest = history.at(-1);
  if (latest === undefined && specs.length === 0) {
    await checkStackVisible(context.client, stack, "show");
    const remedy = "run 'swarmctl stack ls' to list stacks";
    throw new CliError("not-found", {
      what: `stack ${stack} not found`,
      why: "it has no services and no history",
      remedy,
    });
  }
  // Changes that other clients made are recorded by the next deployment, whose user is not their author.
  const listed = history.map((one) =>
    one.cause === "other changes" ? { ...one, author: "" } : one,
  );
  const notes: string[] = [];
  if (latest === undefined)
    notes.push("the history starts with the stack's next deployment by swarmctl");
  else if (latest.specs && !isUndecided(latest.outcome) && !isSameRelease(latest, specs))
    notes.push(`the stack's services have changed since revision ${latest.number}`);
  if (project.isOutdated) notes.push(describeOutdated(project.currentRevision));
  return { revisions: await withMissing(context.client, listed), notes };
}
