// Stores the project with a deployment or a rollback, and says what a removal leaves behind.

import { listRecordsOf } from "@swarmkit/proto/records";
import type { GetProjectResponse, ProjectVariable } from "@swarmkit/proto/types";
import { nameRisk, withIntent } from "@swarmkit/spec/admission";
import type { VariableUse } from "@swarmkit/spec/compose";
import { keepProjectRow, readSetting } from "@swarmkit/spec/defaults";
import { projectFilesBytesMax } from "@swarmkit/spec/deployments";
import { nameSome } from "@swarmkit/spec/parse";
import { stackRecords } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { hasStatus, ignoring } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import { toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { needsConsent, type Risk } from "../../operations/risks.ts";
import type { ProjectBase } from "../../view-model/areas/project.ts";
import type { RevisionHooks } from "../history/record-revision.ts";
import type { PlanInput, StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import { changedMeanwhile, checkBase, keyOf } from "./edit-project.ts";
import { listBuiltImages } from "./kept-parts.ts";
import type { Authority } from "./limit-rights.ts";
import type { OpenProject } from "./open-project.ts";
import { findOvertaken } from "./overtaken-variables.ts";
import { reportEdits, selectEdited } from "./plan-edits.ts";
import { type PackedFiles, packFiles, saveFiles } from "./project-files.ts";
import { findDeployedMs } from "./undeployed.ts";
import { findStoredProject } from "./variables.ts";

/** What a deployment will store, and with which rights it runs. */
export interface ProjectPlan {
  readonly authority: Authority | undefined;
  /** Describes a deployment of stored files in the history. */
  readonly message: string | undefined;
  /** The stored variables, as they were when the files were loaded. */
  readonly known: readonly ProjectVariable[];
  /** The checkout's or the edited variables, if they are to be stored. */
  readonly supplied: readonly (VariableUse["supplied"][number] & Partial<ProjectVariable>)[];
  /** The risks that the user has accepted by choosing a version in the shell. */
  readonly chosen: readonly string[];
  readonly files: PackedFiles | undefined;
  /** The state of the project that was edited. Undefined without edits. */
  readonly base: ProjectBase | undefined;
}

interface Planned {
  readonly plan: StackPlan;
  readonly input: PlanInput;
  readonly risks?: readonly Risk[];
}

/** Adds the project to a plan, with the risks that the leader sees in its variables. */
export async function planProject<Prepared extends Planned>(
  context: CommandContext,
  open: OpenProject,
  prepared: Prepared,
): Promise<Prepared & { readonly project: ProjectPlan }> {
  const { authority, files, stored, variables: known } = open;
  const { input, plan, risks = [] } = prepared;
  const { stack } = plan;
  const { edits } = open.flags;
  const message = edits
    ? "edited in the web UI"
    : stored && `stored files of revision ${stored.version.revision}`;
  const isKept = plan.services.some((step) =>
    readSetting(keepProjectRow, toPlannedSpec(step), input.present.cluster),
  );
  const unkept = {
    authority,
    message,
    known,
    supplied: selectEdited(open, false),
    chosen: listChosen(stack, open),
    files: undefined,
    base: edits?.base,
  };
  const withoutProject = () => {
    reportEdits(context, open, input, unkept);
    return { ...prepared, project: unkept };
  };
  if (!isKept || plan.isRedacted) return withoutProject();
  // The env files of stored files are empty, unless their writer has made them otherwise.
  const supplied = stored ? selectEdited(open, true) : files.loaded.variables.supplied;
  const { chosen } = unkept;
  const checked = await context.client
    .call("CheckVariables", { stack, variables: supplied })
    .catch(ignoring("UNIMPLEMENTED"));
  if (checked === undefined) return withoutProject();
  const own = [
    ...checked.findings.filter(needsConsent),
    ...(await findOvertaken(context, open, input, plan)),
  ].filter(({ risk = "" }) => !chosen.includes(risk));
  if (open.flags.quiet !== true && !stored) tellShellValues(context, open);
  // After a deployment of single services, the others may not match these files.
  const packed = input.stack.isPartial ? undefined : collectFiles(context, open, input);
  const project = { ...unkept, supplied, files: packed };
  reportEdits(context, open, input, project);
  return {
    ...prepared,
    risks: [...risks.filter(({ risk }) => !own.some((it) => it.risk === risk)), ...own],
    project,
  };
}

/** A value that the user has just typed cannot come from a stale checkout. */
function listChosen(stack: string, { files, flags }: OpenProject): readonly string[] {
  const typed = flags.edits?.variables.flatMap((it) => (it.isImported ? [] : it.name)) ?? [];
  return [...files.loaded.variables.versions, ...typed].map((it) => nameRisk("revert", stack, it));
}

/** With Compose, a value in front of a command is gone after it. */
function tellShellValues({ report }: CommandContext, { files, variables }: OpenProject): void {
  const { fromShell, supplied } = files.loaded.variables;
  const names = supplied
    .filter(({ file, name }) => file === "" && fromShell.includes(name))
    .filter((it) => !variables.some((old) => keyOf(old) === keyOf(it) && old.value === it.value))
    .map(({ name }) => name);
  if (names.length > 0)
    report({
      kind: "note",
      text: `this deployment stores ${nameSome(names)} from your shell for later ones; to undo that, use 'swarmctl stack env rm' or 'set'`,
    });
}

function collectFiles(
  { report }: CommandContext,
  { files, flags, recorded, stored }: OpenProject,
  input: PlanInput,
): PackedFiles | undefined {
  const data = packFiles({ ...recorded.collect(files, flags), images: listBuiltImages(input) });
  if (data !== undefined) return { data, limit: stored?.version.limit };
  const why = `with its configs, they exceed ${projectFilesBytesMax / 1024} KiB when compressed`;
  report({ kind: "note", text: `the swarm does not store the stack's files: ${why}` });
  return undefined;
}

/** `context` has the user's own rights: the variables are the user's, whoever wrote the others. */
export function storeWithDeployment(
  context: CommandContext,
  stack: string,
  project: ProjectPlan | undefined,
): RevisionHooks {
  if (project === undefined) return {};
  const { acceptedRisks = [], client } = context;
  const { base, chosen, files, supplied } = project;
  const known = new Map(project.known.map((it) => [keyOf(it), it]));
  let written: typeof supplied = [];
  let isSaved = false;
  return {
    // A colleague who finishes an interrupted deployment must use the same values.
    async onBegin(stored) {
      if (base) await checkBase(client, stack, base);
      const touched = findTouched(stored, stack, project);
      written = supplied.filter((it) => {
        const old = touched.has(keyOf(it)) ? undefined : known.get(keyOf(it));
        // An administrator confirms a deployer's value by repeating it.
        const isNew = old?.isRemoved !== false || old.value !== it.value || old.limit !== undefined;
        return isNew || it.isRemoved;
      });
      const request = { stack, variables: written, isDeployment: true, ifUnchanged: !!base };
      const intent = { acceptedRisks: [...acceptedRisks, ...chosen] };
      if (written.length === 0) return;
      await client.call("UpdateVariables", withIntent(request, intent)).catch((error: unknown) => {
        throw base && hasStatus(error, "ABORTED")
          ? changedMeanwhile(stack, (error as Error).message)
          : error;
      });
    },
    async onUndone() {
      const variables = written.map(
        (it) => known.get(keyOf(it)) ?? { ...it, value: "", isRemoved: true },
      );
      if (written.length > 0)
        await client.call("UpdateVariables", { stack, variables, isUndo: true });
    },
    onRevision:
      files &&
      (async (revision, stored) => {
        await saveFiles(context, { stack, revision, stored }, files, base?.digest);
        isSaved = true;
      }),
    // A checkout still has its files, but the page would now discard its draft.
    onEnd() {
      if (base === undefined || files === undefined || isSaved) return;
      throw new CliError("conflict", {
        what: `stack ${stack} was deployed, but your files were not stored`,
        why: "another client has stored other files at the same time, or the history could not be written",
        remedy: "your draft is kept; return to it, and deploy again",
      });
    },
  };
}

/**
 * Returns the keys of the variables that were changed during the build or a question. Throws CliError unless the
 * checkout has its own values for them, which the leader can judge.
 */
function findTouched(
  { variables }: GetProjectResponse,
  stack: string,
  { known, supplied }: ProjectPlan,
): ReadonlySet<string> {
  const toStamps = (all: readonly ProjectVariable[]): ReadonlyMap<string, string> =>
    new Map(all.map((it) => [keyOf(it), `${toMs(it.updatedAt)} ${it.author}`]));
  const [before, after] = [toStamps(known), toStamps(variables)];
  const touched = [...known, ...variables].filter(
    (it) => before.get(keyOf(it)) !== after.get(keyOf(it)),
  );
  const own = new Set(supplied.map(keyOf));
  const names = new Set(touched.flatMap((it) => (own.has(keyOf(it)) ? [] : it.name)));
  if (names.size === 0) return new Set(touched.map(keyOf));
  throw new CliError("conflict", {
    what: `stack ${stack} was not deployed`,
    why: `another client has changed the stored ${nameSome([...names])} in the meantime`,
    remedy: "deploy again",
  });
}

/** A rollback's revision gets the files of the one that it returns to. They are read first, because that one may be pruned. */
export async function storeWithRollback(
  context: CommandContext,
  stack: string,
  revision: number,
): Promise<RevisionHooks> {
  const project = await findStoredProject(context.client, stack);
  if (!project.versions.some((it) => it.revision === revision)) return {};
  const history = (await listRecordsOf(context.client, stackRecords, stack)).map((it) => it.record);
  tellNewerVariables(context, project, findDeployedMs(project, history, revision));
  const { data, version } = await context.client.call("RevealProject", { stack, revision });
  const files = { data, limit: version?.limit };
  return {
    onRevision: (next, stored) => saveFiles(context, { stack, revision: next, stored }, files),
  };
}

/** For a rollback to a version that was deployed at `sinceMs`. */
export function tellNewerVariables(
  { report }: CommandContext,
  { variables }: GetProjectResponse,
  sinceMs: number,
): void {
  const later = variables.filter(({ updatedAt }) => toMs(updatedAt) > sinceMs);
  if (later.length === 0) return;
  const names = toPrintable(nameSome([...new Set(later.map(({ name }) => name))]));
  report({
    kind: "note",
    text: `the stored variables are not rolled back, so the next deployment uses the newer ${names}; to change that, run 'swarmctl stack env set'`,
  });
}

/** The data in the volumes that stay may be unusable without its passwords. */
export async function tellKeptVariables(context: CommandContext, stack: string): Promise<void> {
  const { variables } = await findStoredProject(context.client, stack);
  if (variables.some(({ isRemoved }) => !isRemoved))
    context.report({
      kind: "note",
      text: `the stored variables of ${stack} are kept, like its volumes; to delete them, run 'swarmctl stack env rm --all -p ${stack}'`,
    });
}
