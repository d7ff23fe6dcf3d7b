// From the command line to a plan: what `deploy` carries out, and `diff` only shows.

import { parseChoice } from "../args/choice.ts";
import type { CommandContext } from "../context.ts";
import type { FlagRecords, FlagValues } from "../define-command.ts";
import { usageError } from "../errors.ts";
import { type FileFlags, fileFlags } from "./file-flags.ts";
import { findImages, type ImageLookup } from "./find-images.ts";
import { findRetries } from "./find-retries.ts";
import { loadData, loadSeccompProfiles } from "./load-data.ts";
import { loadStackFiles } from "./load-files.ts";
import { type PlanInput, planAllData } from "./plan.ts";
import { type Prepared, planAndCheck } from "./plan-and-check.ts";
import { byName, loadPresent, ofStack } from "./present.ts";
import { reportProblems } from "./report-problems.ts";
import { compareSecrets } from "./validate-changes.ts";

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

export async function prepareStack(
  context: CommandContext,
  flags: FlagValues<PlanFlags>,
  name: string | undefined,
): Promise<Prepared> {
  checkName(name);
  const { compose, loaded } = await loadStackFiles(context, flags, name);
  const problems = new compose.Problems();
  const isLenient = flags.lenient === true;
  const stack = compose.toStack(loaded, problems);
  const data = await loadData(context, stack, problems);
  const profiles = await loadSeccompProfiles(context, stack.services, problems);
  reportProblems(context, problems, { isLenient });
  const present = await loadPresent(context, stack.name);
  const known = byName(ofStack(present.services, stack.name));
  const images = await findImages(context, stack.services, { flags, present: known });
  const dataSteps = planAllData({ data, present, comparisons: new Map() });
  const input: PlanInput = {
    stack,
    present,
    initial: present,
    retries: findRetries(present, context.now()),
    data,
    comparisons: await compareSecrets(context, dataSteps, present.clusterId),
    images,
    profiles,
    prunes: flags.prune === true,
  };
  return await planAndCheck(context, compose, input, isLenient);
}

/** Names of services begin with it. */
function checkName(name: string | undefined): void {
  if (name === undefined || /^[a-zA-Z0-9][a-zA-Z0-9_-]*$/.test(name)) return;
  const why = "it has letters, digits, and the signs - and _";
  throw usageError(`"${name}" is no name of a stack`, why, "choose another");
}
