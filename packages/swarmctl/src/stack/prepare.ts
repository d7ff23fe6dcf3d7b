// From the command line to a plan: what `deploy` carries out, and `diff` only shows.

import { parseChoice } from "../args/choice.ts";
import type { CommandContext } from "../context.ts";
import type { FlagRecords, FlagValues } from "../define-command.ts";
import { usageError } from "../errors.ts";
import { checkAliases, checkBinds, checkPlan, checkPorts } from "./check-plan.ts";
import { type FileFlags, fileFlags } from "./file-flags.ts";
import { findImages, type ImageLookup } from "./find-images.ts";
import { loadData, loadSeccompProfiles } from "./load-data.ts";
import { loadStackFiles } from "./load-files.ts";
import { type PlanInput, planStack, type StackPlan } from "./plan.ts";
import { byName, loadPresent } from "./present.ts";
import { reportProblems } from "./report-problems.ts";

export interface PlanFlags extends FileFlags {
  readonly prune: boolean;
  readonly resolveImage: ImageLookup;
  readonly noResolveImage: boolean;
  readonly withRegistryAuth: boolean;
  readonly lenient: boolean;
}

export const planFlags: FlagRecords<PlanFlags> = {
  ...fileFlags,
  prune: { kind: "switch", summary: "remove what belongs to the stack and is not in the files" },
  resolveImage: {
    ...{ kind: "value", placeholder: "when", choices: ["always", "changed", "never"] },
    summary: "when to ask registries for the version behind a tag (default always)",
    parse: parseChoice({ always: "always", changed: "changed", never: "never" }),
  },
  noResolveImage: { kind: "switch", summary: "same as --resolve-image never" },
  withRegistryAuth: { kind: "switch", summary: "pull with your docker login credentials" },
  lenient: {
    kind: "switch",
    summary: "leave out what a swarm does not have, in place of an error",
  },
};

export interface Prepared {
  readonly plan: StackPlan;
  readonly input: PlanInput;
}

export async function prepareStack(
  context: CommandContext,
  flags: FlagValues<PlanFlags>,
  name: string | undefined,
): Promise<Prepared> {
  checkName(name);
  const { compose, loaded } = await loadStackFiles(context, flags, name);
  const problems = new compose.Problems();
  const judgement = { isLenient: flags.lenient };
  const stack = compose.toStack(loaded, problems);
  const data = await loadData(context, stack, problems);
  const profiles = await loadSeccompProfiles(context, stack.services, problems);
  reportProblems(context, problems, judgement);
  const present = await loadPresent(context);
  const known = byName(present.services);
  const images = await findImages(context, stack.services, { flags, present: known });
  const input = { stack, present, data, images, profiles, prunes: flags.prune === true };
  const plan = planStack(input);
  // What the files alone tell has been told.
  const clashes = new compose.Problems();
  checkPlan(plan, stack, present, clashes);
  checkPorts(stack, present, clashes);
  checkAliases(stack, present, clashes);
  await checkBinds(context, stack, present, clashes);
  reportProblems(context, clashes, judgement);
  return { plan, input };
}

/** Names of services begin with it. */
function checkName(name: string | undefined): void {
  if (name === undefined || /^[a-zA-Z0-9][a-zA-Z0-9_-]*$/.test(name)) return;
  const why = "it has letters, digits, and the signs - and _";
  throw usageError(`"${name}" is no name of a stack`, why, "choose another");
}
