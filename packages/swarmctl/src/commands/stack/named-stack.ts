// For the commands whose arguments name something else than the stack.
import { usageError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import {
  describeNoProject,
  findProject,
  type ProjectFlags,
  projectFlags,
} from "../../stack/project/find-project.ts";

export type StackFlag = Pick<ProjectFlags, "projectName">;

export const stackFlag: FlagRecords<StackFlag> = { projectName: projectFlags.projectName };

export async function findNamedStack(
  context: CommandContext,
  flags: FlagValues<ProjectFlags>,
): Promise<string> {
  const stack = flags.projectName ?? (await findProject(context, flags))?.stack;
  if (stack !== undefined) return stack;
  throw usageError(
    "no stack was chosen",
    describeNoProject(context),
    "name the stack with -p, or run the command in its project's directory",
  );
}
