// Loads what a deployment is made from: the files of a checkout or of the swarm, and the variables of both.

import type { ProjectFiles, ProjectVariable } from "@swarmkit/proto/types";
import { combineLimits } from "@swarmkit/spec/admission";
import type { LoadedProject, Problem } from "@swarmkit/spec/compose";
import { nameSome } from "@swarmkit/spec/parse";
import { CliError, usageError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type FlagRecords,
  type FlagValues,
  flagName,
} from "../../operations/command/define-command.ts";
import { revisionFlag } from "../../operations/history/revision-flag.ts";
import type { ProjectEdits } from "../../view-model/areas/project.ts";
import { reportProblems } from "../check/report-problems.ts";
import { loadFirstSnapshot } from "../first-snapshot.ts";
import type { FileFlags } from "../load/file-flags.ts";
import { loadData, loadSeccompProfiles } from "../load/load-data.ts";
import {
  carryOut,
  loadStackFiles,
  readText,
  type StackFiles,
  toProjectOptions,
} from "../load/load-files.ts";
import { uploadBinds } from "../load/upload-binds.ts";
import { guardFiles } from "../loans/guard-files.ts";
import { type LentPath, listLentPaths } from "../loans/lent-paths.ts";
import { unfoldStack } from "../plan/pod-parts.ts";
import { chooseStack } from "../project/find-project.ts";
import type { StackSnapshot } from "../snapshot.ts";
import { checkEdits } from "./check-edits.ts";
import { checkBase, editFiles, editVariables, loadBaseFiles } from "./edit-project.ts";
import { withoutBuildSecrets } from "./kept-parts.ts";
import { type Authority, limitRights } from "./limit-rights.ts";
import { describeOutdated, loadStoredFiles, type StoredFiles } from "./project-files.ts";
import { confineToFiles, RecordedFiles, toFileFlags } from "./project-sources.ts";

export interface StoredFlags {
  readonly stored: boolean;
  readonly revision: number;
}

export const storedFlags: FlagRecords<StoredFlags> = {
  stored: {
    kind: "switch",
    summary: "use the files and variables that the swarm stores, and none from this machine",
  },
  revision: { ...revisionFlag, summary: "like --stored, with the files of this revision" },
};

export type SourceFlags = FlagValues<
  FileFlags &
    StoredFlags & {
      readonly adopt: boolean;
      readonly build: boolean;
      /** Not a flag of the command line: the page lays these over the stored project. */
      readonly edits: ProjectEdits;
      readonly quiet: boolean;
      readonly uploadBinds: boolean;
      readonly withRegistryAuth: boolean;
    }
>;

export interface OpenProject<Flags extends SourceFlags = SourceFlags> {
  /** Has the project's files, and the rights that it may be deployed with. */
  readonly context: CommandContext;
  /** With those that stored files were deployed with. */
  readonly flags: Flags;
  readonly files: StackFiles;
  /** Undefined for a checkout. */
  readonly stored: StoredFiles | undefined;
  /** All that the swarm stores, whether or not the files use them. */
  readonly variables: readonly ProjectVariable[];
  /** The variables that the edits set or remove. */
  readonly changed: readonly ProjectVariable[];
  readonly recorded: RecordedFiles;
  readonly authority: Authority | undefined;
  /** Read with the user's own rights. Undefined if the stack's name was not known before the files were loaded. */
  readonly snapshot: StackSnapshot | undefined;
}

/** These would take something from this machine. */
const localFlags = [
  "file",
  "composeFile",
  "envFile",
  "projectDirectory",
  "adopt",
  "build",
  "uploadBinds",
] as const;

/** Throws CliError if the files are unusable. */
export async function openProject<Flags extends SourceFlags>(
  given: CommandContext,
  givenFlags: Flags,
  givenName: string | undefined,
): Promise<OpenProject<Flags>> {
  const { flags, name, stored } = await chooseSource(given, givenFlags, givenName);
  const recorded = new RecordedFiles(stored ? confineToFiles(given, stored.project) : given);
  const stack = name ?? (await findName(recorded.context, flags));
  const loading = loadSwarmFacts(given, stack, stored === undefined);
  const { lent, snapshot, variables } = await loading.catch(async (error: Error) => {
    // Invalid files have their own exit code, even without a manager.
    await loadStackFiles(recorded.context, flags, stack).catch((invalid: unknown) => {
      given.report({ kind: "warning", text: `the stored variables are unknown: ${error.message}` });
      throw invalid;
    });
    throw error;
  });
  const context = guardFiles(recorded.context, lent);
  const { all = variables, changed = [] } = flags.edits
    ? editVariables(variables, flags.edits)
    : {};
  if (flags.edits && stored && stack) {
    // The values were read after the first check.
    await checkBase(given.client, stack, flags.edits.base);
    reportErrors(given, (await checkEdits(given, stack, stored.project, all)).problems);
  }
  const options = { stored: { variables: all, isCheckout: stored === undefined } };
  const own = await loadStackFiles(context, flags, stack, options);
  const files = stored ? { ...own, loaded: withoutBuildSecrets(own.loaded) } : own;
  checkImages(files.loaded, flags, stored);
  const authority = findAuthority(files.loaded, stored, flags.edits !== undefined);
  const limited = limitRights(context, authority);
  return {
    context: limited,
    flags,
    files,
    stored,
    variables,
    changed,
    recorded,
    authority,
    snapshot,
  };
}

/** Returns the files that a deployment from the checkout would store. */
export async function readCheckout(
  given: CommandContext,
  flags: SourceFlags,
  name: string,
): Promise<ProjectFiles["files"]> {
  const { context, files, recorded } = await openProject(given, flags, name);
  // Only the reads matter here. A file that is missing is a difference.
  const problems = new files.compose.Problems();
  const written = unfoldStack(files.compose.toStack(files.loaded, problems));
  const stack = await uploadBinds(context, written, problems, flags.uploadBinds === true);
  await loadData(context, { ...stack, secrets: [] }, problems);
  await loadSeccompProfiles(context, stack.services, problems);
  return recorded.collect(files, flags).files;
}

async function chooseSource<Flags extends SourceFlags>(
  context: CommandContext,
  flags: Flags,
  given: string | undefined,
): Promise<{ flags: Flags; name: string | undefined; stored?: StoredFiles }> {
  if (flags.edits && given) return await chooseEdited(context, flags, given, flags.edits);
  if (!flags.stored && !flags.revision) return { flags, name: given };
  const local = localFlags.find((key) => flags[key]);
  if (local !== undefined)
    throw usageError(
      `${flagName(local)} cannot be used with stored files`,
      "they are deployed without anything from this machine",
      "omit the flag, or deploy from the project's directory",
    );
  const name = await chooseStack(context, given);
  const stored = await loadStoredFiles(context.client, name, flags.revision);
  const { author, revision } = stored.version;
  if (stored.isOutdated)
    throw new CliError("failed", {
      what: `cannot use the stored files of stack ${name}`,
      why: describeOutdated(revision),
      remedy: `deploy from the project's directory, or add --revision ${revision} to undo the later deployments`,
    });
  if (flags.quiet !== true)
    context.report({
      kind: "progress",
      text: `Stored files of revision ${revision}, by ${author}`,
    });
  return { name, stored, flags: withStoredFlags(flags, stored.project) };
}

async function chooseEdited<Flags extends SourceFlags>(
  { client }: CommandContext,
  flags: Flags,
  name: string,
  { base, files, isPasted }: ProjectEdits,
): Promise<{ flags: Flags; name: string; stored: StoredFiles }> {
  await checkBase(client, name, base);
  const stored = editFiles(
    isPasted ? undefined : await loadBaseFiles(client, name, base.digest),
    files,
  );
  // The user has chosen outdated files, as with --revision.
  const revision = stored.isOutdated ? stored.version.revision : undefined;
  return { name, stored, flags: withStoredFlags({ ...flags, revision }, stored.project) };
}

function withStoredFlags<Flags extends SourceFlags>(flags: Flags, project: ProjectFiles): Flags {
  const { buildsAll: build, profiles, uploadsBinds: uploadBinds } = project;
  return {
    ...flags,
    ...toFileFlags(project),
    profile: flags.profile ?? profiles,
    build,
    uploadBinds,
  };
}

/** The deployment's own loading reports the rest. */
function reportErrors(context: CommandContext, problems: readonly Problem[]): void {
  const all = problems.filter(({ kind }) => kind === "error");
  reportProblems(context, { all, count: () => all.length });
}

/** Loading the files reports their problems. */
async function findName(context: CommandContext, flags: SourceFlags): Promise<string | undefined> {
  const { findProjectName, Problems } = await import("../load/compose.ts");
  const loading = findProjectName(toProjectOptions(context, flags), new Problems());
  return (await carryOut(loading, (path) => readText(context, path))) || undefined;
}

interface SwarmFacts extends Pick<OpenProject, "snapshot" | "variables"> {
  readonly lent: readonly LentPath[];
}

async function loadSwarmFacts(
  context: CommandContext,
  stack: string | undefined,
  isCheckout: boolean,
): Promise<SwarmFacts> {
  const snapshot = stack === undefined ? undefined : await loadFirstSnapshot(context, stack);
  const [variables, lent] = await Promise.all([
    revealVariables(context, snapshot),
    isCheckout ? listLentPaths(context, snapshot) : [],
  ]);
  return { lent, snapshot, variables };
}

/** Makes no request unless there are any, because revealing them is audited. */
async function revealVariables(
  { client }: CommandContext,
  snapshot: StackSnapshot | undefined,
): Promise<readonly ProjectVariable[]> {
  if (snapshot === undefined || snapshot.project.variables.length === 0) return [];
  return (await client.call("RevealProject", { stack: snapshot.stack })).variables;
}

/** An image's name chooses the registry credentials that the service gets, and the tag that a build overwrites. */
function checkImages(
  { project, variables }: LoadedProject,
  { build, withRegistryAuth }: SourceFlags,
  stored: StoredFiles | undefined,
): void {
  const authors = [...variables.inImages, ...(stored?.version.limit ? [stored.version] : [])];
  const isBuilt = [...project.services.values()].some(
    (it) => !stored && it.build && it.image && (build || it.pull_policy === "build"),
  );
  if (authors.length === 0 || !(isBuilt || withRegistryAuth)) return;
  const names = variables.inImages.map(({ name }) => name);
  throw new CliError("auth", {
    what: `cannot ${isBuilt ? "build the images" : "send your registry credentials"}`,
    why: `a deployer has chosen the images' names, in ${names.length > 0 ? `the stored ${nameSome(names)}` : "the stored files"}`,
    remedy: `deploy from the project's directory, and set the images' variables in your shell${isBuilt ? "" : ", or omit --with-registry-auth"}`,
  });
}

function findAuthority(
  { variables }: LoadedProject,
  stored: StoredFiles | undefined,
  isEdited: boolean,
): Authority | undefined {
  const foreign = variables.taken.filter(({ limit }) => limit !== undefined);
  const limit = combineLimits([stored?.version, ...foreign].map((it) => it?.limit));
  if (limit === undefined) return undefined;
  const names = nameSome([...new Set(foreign.map(({ name }) => name))]);
  const [what, how] = stored?.version.limit
    ? ["stored files", "review them with 'swarmctl stack files diff', and deploy from a checkout"]
    : [
        `stored ${names}`,
        "review the values with 'swarmctl stack env ls --show-values', and repeat the change with 'stack env set' or 'stack env rm'",
      ];
  const inPage = stored?.version.limit
    ? 'deploy from a checkout, or copy and review the text, discard your draft, select "Start from an empty file", and paste it'
    : "review the values, and enter them again";
  const remedy = `a deployment with the ${what} has only the rights of ${limit.writers.join(" and ")}, who made the last change; to use your own, ${isEdited ? inPage : how}`;
  return { limit, remedy };
}
