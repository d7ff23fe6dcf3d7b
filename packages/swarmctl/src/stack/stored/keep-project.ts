// Stores the project with a deployment or a rollback, and says what a removal leaves behind.

import { withIntent } from "@swarmkit/spec/admission";
import type { VariableUse } from "@swarmkit/spec/compose";
import { keepProjectRow, readSetting } from "@swarmkit/spec/defaults";
import { projectFilesBytesMax } from "@swarmkit/spec/deployments";
import { nameSome } from "@swarmkit/spec/parse";
import { ignoring } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import { toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { needsConsent, type Risk } from "../../operations/risks.ts";
import type { RevisionHooks } from "../history/record-revision.ts";
import type { PlanInput, StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import type { Authority } from "./limit-rights.ts";
import type { OpenProject } from "./open-project.ts";
import { type PackedFiles, packFiles, saveFiles } from "./project-files.ts";
import { findStoredProject } from "./variables.ts";

/** What a deployment will store, and with which rights it runs. */
export interface ProjectPlan {
  readonly authority: Authority | undefined;
  /** Describes a deployment of stored files in the history. */
  readonly message: string | undefined;
  /** Empty if the swarm has them all. */
  readonly variables: VariableUse["supplied"];
  readonly files: PackedFiles | undefined;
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
  const { authority, files, stored } = open;
  const { input, plan, risks = [] } = prepared;
  const message = stored && `stored files of revision ${stored.version.revision}`;
  const unkept = { authority, message, variables: [], files: undefined };
  const isKept = plan.services.some((step) =>
    readSetting(keepProjectRow, toPlannedSpec(step), input.present.cluster),
  );
  if (!isKept || plan.isRedacted) return { ...prepared, project: unkept };
  // The env files of stored files are empty, unless their writer has made them otherwise.
  const variables = stored ? [] : files.loaded.variables.supplied;
  const checked = await context.client
    .call("CheckVariables", { stack: plan.stack, variables })
    .catch(ignoring("UNIMPLEMENTED"));
  if (checked === undefined) return { ...prepared, project: unkept };
  const own = checked.findings.filter(needsConsent);
  return {
    ...prepared,
    risks: [...risks.filter(({ risk }) => !own.some((it) => it.risk === risk)), ...own],
    project: {
      ...unkept,
      variables: checked.isChange ? variables : [],
      // The other services may not match these files.
      files: input.stack.isPartial ? undefined : collectFiles(context, open),
    },
  };
}

function collectFiles(
  { tell }: CommandContext,
  { files, flags, recorded, stored }: OpenProject,
): PackedFiles | undefined {
  const data = packFiles(recorded.collect(files, flags));
  if (data !== undefined) return { data, limit: stored?.version.limit };
  const why = `with its configs, they exceed ${projectFilesBytesMax / 1024} KiB when compressed`;
  tell(`Note: the swarm does not store the stack's files: ${why}\n`);
  return undefined;
}

/** `context` has the user's own rights: the variables are the user's, whoever wrote the others. */
export function storeWithDeployment(
  context: CommandContext,
  stack: string,
  project: ProjectPlan | undefined,
): RevisionHooks {
  const { acceptedRisks = [], client } = context;
  const { files, variables = [] } = project ?? {};
  const request = withIntent({ stack, variables, isDeployment: true }, { acceptedRisks });
  return {
    // A colleague who finishes an interrupted deployment must use the same values.
    async onBegin() {
      if (variables.length > 0) await client.call("UpdateVariables", request);
    },
    onRevision: files && ((revision) => saveFiles(context, stack, revision, files)),
  };
}

/** A rollback's revision gets the files of the one that it returns to. They are read first, because that one may be pruned. */
export async function storeWithRollback(
  context: CommandContext,
  stack: string,
  revision: number,
): Promise<RevisionHooks> {
  const { variables, versions } = await findStoredProject(context.client, stack);
  const savedAt = versions.find((it) => it.revision === revision)?.savedAt;
  if (savedAt === undefined) return {};
  const later = variables.filter(({ updatedAt }) => toMs(updatedAt) > toMs(savedAt));
  if (later.length > 0) {
    const names = toPrintable(nameSome([...new Set(later.map(({ name }) => name))]));
    context.tell(
      `Note: the stored variables are not rolled back, so the next deployment uses the newer ${names}; to change that, run 'swarmctl stack env set'\n`,
    );
  }
  const { data, version } = await context.client.call("RevealProject", { stack, revision });
  return { onRevision: (next) => saveFiles(context, stack, next, { data, limit: version?.limit }) };
}

/** The data in the volumes that stay may be unusable without its passwords. */
export async function tellKeptVariables(context: CommandContext, stack: string): Promise<void> {
  const { variables } = await findStoredProject(context.client, stack);
  if (variables.some(({ isRemoved }) => !isRemoved))
    context.tell(
      `Note: the stored variables of ${stack} are kept, like its volumes; to delete them, run 'swarmctl stack env rm --all -p ${stack}'\n`,
    );
}
