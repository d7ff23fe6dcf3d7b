// Builds a plan from the command line. `deploy` applies it, and `diff` only prints it.

import type { ProjectImage, Service } from "@swarmkit/proto/types";
import type { Problems } from "@swarmkit/spec/compose";
import { accept, refuse } from "@swarmkit/spec/parse";
import { usageError } from "../base/errors.ts";
import { parseChoice } from "../base/parse/choice.ts";
import { identifyUser, warnOfExpiry } from "../operations/caller-rights.ts";
import type { CommandContext } from "../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../operations/command/define-command.ts";
import type { LocalImage } from "../operations/images/push-image.ts";
import { tellSwarm } from "../operations/name-swarm.ts";
import { tellRisks } from "../operations/risks.ts";
import { keepAdoptedImages } from "./adopt/adopted-images.ts";
import { keepAdoptedVolumes } from "./adopt/adopted-volumes.ts";
import { type Adoption, checkAdoption, findAdoption, listHostPaths } from "./adopt/adoption.ts";
import { checkDrift } from "./adopt/check-drift.ts";
import { findObstacles } from "./adopt/check-obstacles.ts";
import { reviewOwnFiles } from "./adopt/own-files.ts";
import { checkAccessEarly } from "./check/check-access.ts";
import { describeRestarts } from "./check/check-meaning.ts";
import { describeWholeCanaries } from "./check/describe-canaries.ts";
import { describeUnchecked } from "./check/describe-unchecked.ts";
import {
  describeAssumedScratch,
  describeRunVolumes,
  describeWaits,
} from "./check/describe-waits.ts";
import { checkBeforeBuild, type Prepared, planAndCheck } from "./check/plan-and-check.ts";
import { reportProblems } from "./check/report-problems.ts";
import { compareSecrets } from "./check/validate-changes.ts";
import { loadFirstSnapshot } from "./first-snapshot.ts";
import { type PlacedStack, placeStack } from "./home/place-stack.ts";
import { BuiltImages } from "./load/build-images.ts";
import { describeFiles, describeInputs, warnOfInactiveServices } from "./load/describe-inputs.ts";
import { type FileFlags, fileFlags } from "./load/file-flags.ts";
import { findImages, type ImageFlags, type ImageLookup } from "./load/find-images.ts";
import { findKeptImages } from "./load/kept-images.ts";
import { loadData, loadSeccompProfiles } from "./load/load-data.ts";
import type { StackFiles } from "./load/load-files.ts";
import { uploadBinds } from "./load/upload-binds.ts";
import { findRetries } from "./plan/find-retries.ts";
import { omitForbidden } from "./plan/omit-forbidden.ts";
import { type PlanInput, planAllData } from "./plan/plan.ts";
import { foldStack, unfoldPresent, unfoldStack } from "./plan/pod-parts.ts";
import { toViewersInput } from "./plan/viewers-plan.ts";
import { byName, ofStack } from "./present.ts";
import { type ScopeFlag, selectServices, withBuilders } from "./project/select-services.ts";
import type { StackSnapshot } from "./snapshot.ts";
import { planProject } from "./stored/keep-project.ts";
import { keepBuiltImages, loadStoredData } from "./stored/kept-parts.ts";
import {
  type OpenProject,
  openProject,
  type SourceFlags,
  type StoredFlags,
  storedFlags,
} from "./stored/open-project.ts";

export interface PlanFlags extends FileFlags, StoredFlags {
  readonly prune: boolean;
  readonly resolveImage: ImageLookup;
  readonly noResolveImage: boolean;
  readonly withRegistryAuth: boolean;
  readonly build: boolean;
  readonly uploadBinds: boolean;
  readonly home: string;
  readonly lenient: boolean;
}

export const planFlags: FlagRecords<PlanFlags> = {
  ...fileFlags,
  ...storedFlags,
  prune: {
    kind: "switch",
    summary: "remove stack objects that are no longer in the Compose files",
  },
  resolveImage: {
    kind: "value",
    placeholder: "when",
    choices: ["always", "changed", "never"],
    summary:
      "when to resolve image tags to digests: always, changed or never (default always; safe defaults keep digests)",
    parse: parseChoice({ always: "always", changed: "changed", never: "never" }),
  },
  noResolveImage: { kind: "switch", summary: "same as --resolve-image never" },
  withRegistryAuth: {
    kind: "switch",
    summary: "send your 'docker login' credentials to the nodes",
  },
  build: {
    kind: "switch",
    summary: "also build the services that name an image, and push them to the swarm",
  },
  uploadBinds: {
    kind: "switch",
    summary: "send the files of read-only bind mounts such as ./nginx.conf to the nodes",
  },
  home: {
    kind: "value",
    placeholder: "node[:directory]",
    summary:
      "set or change the node and directory that relative bind mounts such as ./data refer to",
    parse: (text) =>
      /^[^:]+(:\/.*)?$/.test(text)
        ? accept(text)
        : refuse(
            "it is not NODE or NODE:DIRECTORY",
            "use an absolute path, as in host-1:/srv/shop",
          ),
  },
  lenient: {
    kind: "switch",
    summary: "ignore Compose options that a swarm does not support instead of failing",
  },
};

type PrepareFlags = FlagValues<
  PlanFlags & {
    readonly quiet: boolean;
    readonly dryRun: boolean;
    readonly adopt: boolean;
  } & ScopeFlag
> &
  SourceFlags;

interface PrepareOptions {
  readonly flags: PrepareFlags;
  readonly name: string | undefined;
  /** Receives the directory of a checkout as soon as it is known, for work that can run beside the planning. */
  readonly onCheckout?: (dir: string) => void;
}

/** The built images exist only until `use` has finished. */
export async function withPreparedStack<Result>(
  context: CommandContext,
  options: PrepareOptions,
  use: (prepared: Prepared, images: readonly LocalImage[]) => Promise<Result>,
): Promise<Result> {
  const built = new BuiltImages();
  try {
    return await use(await prepareStack(context, options, built), built.all);
  } finally {
    await built.discard();
  }
}

async function prepareStack(
  given: CommandContext,
  { flags: givenFlags, name, onCheckout }: PrepareOptions,
  built: BuiltImages,
): Promise<Prepared> {
  checkName(name);
  const open = await openProject(given, givenFlags, name);
  const { context, flags } = open;
  if (open.stored === undefined) onCheckout?.(open.files.loaded.folder);
  const loaded = await loadStack(context, flags, open);
  const prepared = await planLoadedStack(context, flags, loaded, built).catch((error: unknown) => {
    // The error may advise --lenient, which would waive the home's risks before the user has seen them.
    tellRisks(
      context,
      loaded.risks?.filter((it) => !context.acceptedRisks?.includes(it.risk ?? "")) ?? [],
    );
    throw error;
  });
  return await planProject(given, open, prepared);
}

async function planLoadedStack(
  context: CommandContext,
  flags: PrepareFlags,
  {
    adoption,
    compose,
    data,
    home,
    loaded,
    parts,
    profiles,
    recordHome,
    stack,
    ...placed
  }: LoadedStack,
  built: BuiltImages,
): Promise<Prepared> {
  const isLenient = flags.lenient === true;
  const prunes = flags.prune === true;
  await checkAccessEarly(context, { ...placed, compose, data, parts, profiles, stack });
  let { snapshot } = placed;
  if (!placed.isStored && placed.builders.some(({ build }) => build !== undefined)) {
    if (flags.build === false) objectToNoBuild(context, flags);
    const before = snapshot.present;
    await checkBeforeBuild(context, compose, { stack, present: before, prunes }, isLenient);
    await built.build(context, placed.builders, before.nodes, flags.quiet === true);
    snapshot = await loadFirstSnapshot(context, stack.name);
  }
  const user = await identifyUser(context);
  warnOfExpiry(context, user);
  const isViewer = flags.dryRun === true && user?.grant?.role === "viewer";
  const { history, present } = snapshot;
  const known = byName(ofStack(present.services, stack.name));
  warnOfInactiveServices(context, loaded, known, prunes);
  const problems = new compose.Problems();
  const own = placed.isStored
    ? keepBuiltImages(placed.builders, placed.storedImages)
    : built.changes;
  const sources = { adoption, built: own, known, parts, snapshot, stack };
  const images = await chooseImages(context, isViewer ? noLookups : flags, sources, problems);
  const dataSteps = isViewer ? [] : planAllData({ data, present, comparisons: new Map() });
  const input: PlanInput = {
    stack,
    home,
    dir: loaded.folder,
    history,
    present,
    initial: present,
    retries: findRetries(present, context.now()),
    data,
    comparisons: await compareSecrets(context, dataSteps, present.clusterId),
    images,
    profiles,
    prunes,
    isDeployer: user?.grant?.role === "deployer",
    isRedeployment: flags.revision !== undefined,
  };
  const checked = isViewer ? toViewersInput(input) : input;
  const prepared = await planForHosts(context, checked, { adoption, compose, isLenient }, problems);
  if (flags.quiet !== true)
    context.report([
      ...describeInputs(context, prepared.plan, built, flags.dryRun === true),
      ...describeRestarts(prepared.plan),
      ...describeWholeCanaries(prepared.plan),
      ...describeUnchecked(prepared.plan, present.cluster),
      ...describeWaits(prepared.plan, present.cluster, !!context.terminal && !flags.dryRun),
      ...describeAssumedScratch(prepared.plan, present.cluster, placed.projectPaths),
      ...describeRunVolumes(prepared.plan, present.cluster),
    ]);
  // With this code, the leader would confirm every copy that a service can reach, named or not.
  const acceptedCodes = (prepared.acceptedCodes ?? []).filter(
    (it) => it !== "outdated-directory" || !placed.confirmsCopies,
  );
  const files = adoption && (await reviewOwnFiles(context, adoption, prepared.plan));
  const risks = [prepared, placed, files].flatMap((it) => it?.risks ?? []);
  return { ...prepared, acceptedCodes, adoption, ownFiles: files, recordHome, risks };
}

/** Checks the plan with the leader and, at the same time, against what the hosts run outside the swarm. */
async function planForHosts(
  context: CommandContext,
  input: PlanInput,
  {
    adoption,
    compose,
    isLenient,
  }: Pick<LoadedStack, "adoption" | "compose"> & { readonly isLenient: boolean },
  problems: Problems,
): Promise<Prepared> {
  let reportObstacles: ReturnType<typeof findObstacles> | undefined;
  const onDryRun = (plan: Prepared): void => {
    reportObstacles = findObstacles(context, plan, adoption);
  };
  const prepared = await planAndCheck(context, compose, input, { isLenient, onDryRun });
  if (adoption !== undefined) checkAdoption(adoption, prepared.plan, problems);
  if (adoption !== undefined) await checkDrift(context, adoption, input.stack, problems);
  reportObstacles ??= findObstacles(context, prepared, adoption);
  await reportObstacles(problems);
  reportProblems(context, problems, { isLenient });
  return prepared;
}

/** Scripts may pass `--build=false` to `stack deploy`, where it only turns `--build` off. */
function objectToNoBuild({ report }: CommandContext, { scope }: PrepareFlags): void {
  const what = "--no-build cannot be applied";
  const why = "a deployment always builds the services that have no other source for their image";
  const remedy = "to keep the deployed images, use --stored, or deploy only the other services";
  if (scope !== undefined) throw usageError(what, why, remedy);
  report({ kind: "warning", text: `${what}: ${why}; ${remedy}` });
}

const noLookups: ImageFlags = { noResolveImage: true };

interface ImageSources extends Pick<LoadedStack, "adoption" | "parts" | "snapshot" | "stack"> {
  readonly built: PlanInput["images"];
  readonly known: ReadonlyMap<string, Service>;
}

/** A container's image is built, or else adopted, or else kept or resolved. */
async function chooseImages(
  context: CommandContext,
  flags: ImageFlags,
  { adoption, built, known, parts, snapshot, stack }: ImageSources,
  problems: Problems,
): Promise<PlanInput["images"]> {
  const pulled = parts.services.filter(
    (part) => part.spec.task?.container?.image && !built.has(part.name),
  );
  const present = unfoldPresent(known, pulled);
  const added = pulled.filter(({ name }) => !present.has(name));
  const adopted = adoption && (await keepAdoptedImages(context, adoption, added, flags, problems));
  // A newer image could change the data so that the project cannot run again.
  const own = adoption ? { ...flags, resolveImage: flags.resolveImage ?? "never" } : flags;
  const kept = findKeptImages(snapshot, stack, present);
  const others = pulled.filter(({ name }) => !adopted?.has(name));
  const found = await findImages(context, others, {
    flags: own,
    kept,
    present,
    records: snapshot.records,
  });
  return new Map([...found, ...(adopted ?? []), ...built]);
}

interface LoadedStack
  extends Pick<StackFiles, "compose" | "loaded">,
    Pick<PlanInput, "data" | "profiles" | "stack">,
    Pick<PlacedStack, "confirmsCopies" | "home" | "projectPaths" | "recordHome" | "risks"> {
  readonly adoption: Adoption | undefined;
  readonly snapshot: StackSnapshot;
  /** The stack with each container of a pod as a service. */
  readonly parts: PlanInput["stack"];
  /** The services of `parts`, and those that build their images. */
  readonly builders: PlanInput["stack"]["services"];
  readonly isStored: boolean;
  readonly isLimited: boolean;
  /** The images that were built with stored files. */
  readonly storedImages: readonly ProjectImage[];
}

async function loadStack(
  context: CommandContext,
  flags: PrepareFlags,
  { authority, files, snapshot: early, stored }: OpenProject,
): Promise<LoadedStack> {
  const { compose, loaded } = files;
  if (flags.quiet !== true) context.report([], { tell: describeFiles(loaded, context.dir) });
  if (flags.quiet !== true && (flags.scope || context.outputs.stderr.isTerminal))
    tellSwarm(context, `Stack ${loaded.project.name}`);
  const problems = new compose.Problems();
  const isLenient = flags.lenient === true;
  const written = compose.toStack(loaded, problems, { buildsAll: flags.build === true });
  // A deployment with a deployer's rights must not plan with what only the user may see.
  const isUsable = early?.stack === written.name && authority === undefined;
  const snapshot = isUsable ? early : await loadFirstSnapshot(context, written.name);
  const unfolded = unfoldStack(written);
  const allowed = isLenient ? omitForbidden(unfolded, snapshot.present.nodes, problems) : unfolded;
  const adoption = flags.adopt === true ? await findAdoption(context, written.name) : undefined;
  const kept = keepAdoptedVolumes(snapshot, allowed, adoption, problems);
  const uploaded = await uploadBinds(context, kept, problems, flags.uploadBinds === true);
  const adopted = adoption && {
    nodeId: adoption.node.id,
    directory: adoption.directory,
    paths: listHostPaths(adoption),
  };
  const options = {
    files,
    adopted,
    isLenient,
    isStored: !!stored,
    requested: flags.home,
    snapshot,
  };
  const {
    notes,
    stack: whole,
    ...placed
  } = await placeStack(context, foldStack(uploaded, written), options, problems);
  // The home is the whole stack's, whichever services are deployed.
  const stack = flags.scope?.keys.length
    ? await selectServices(context, whole, flags.scope, files)
    : whole;
  const keys = new Set(unfoldStack(stack).services.map(({ key }) => key));
  const parts = { ...uploaded, services: uploaded.services.filter(({ key }) => keys.has(key)) };
  const data = await (stored ? loadStoredData : loadData)(context, stack, problems);
  const profiles = await loadSeccompProfiles(context, parts.services, problems);
  reportProblems(context, problems, { isLenient });
  if (flags.quiet !== true) context.report(notes);
  return {
    ...placed,
    adoption,
    builders: withBuilders(parts.services, uploaded.services),
    compose,
    data,
    loaded,
    parts,
    profiles,
    snapshot,
    stack,
    isStored: !!stored,
    isLimited: authority !== undefined,
    storedImages: stored?.project.images ?? [],
  };
}

/** The stack name is the prefix of service names, so it follows their rules. */
function checkName(name: string | undefined): void {
  if (name === undefined || /^[a-zA-Z0-9][a-zA-Z0-9_-]*$/.test(name)) return;
  const why = "it must start with a letter or digit and contain only letters, digits, - and _";
  throw usageError(`invalid stack name "${name}"`, why, "choose another name");
}
