// Decides which edits a deployment stores, and says so in its plan.

import type { ProjectVariable } from "@swarmkit/proto/types";
import { nameSome } from "@swarmkit/spec/parse";
import type { CommandContext } from "../../operations/command/context.ts";
import type { ChangeStep, FieldChange } from "../../view-model/steps.ts";
import type { PlanInput } from "../plan/plan.ts";
import { findSet, keyOf } from "./edit-project.ts";
import { listBuiltImages } from "./kept-parts.ts";
import type { OpenProject } from "./open-project.ts";
import { describeOutdated } from "./project-files.ts";

/** A stored variable changes as with `stack env set`. A new one is stored only where a checkout's would be. */
export function selectEdited(
  { changed, files, variables }: OpenProject,
  isKept: boolean,
): readonly ProjectVariable[] {
  const used = isKept ? files.loaded.variables.taken : [];
  const keys = new Set([...variables.filter((it) => !it.isRemoved), ...used].map(keyOf));
  return changed.filter((it) => keys.has(keyOf(it)));
}

export function reportEdits(
  { report }: CommandContext,
  { authority, flags: { edits }, stored, variables }: OpenProject,
  input: PlanInput,
  stores: { readonly files: unknown; readonly supplied: readonly { readonly name: string }[] },
): void {
  if (edits === undefined) return;
  if (stored?.isOutdated)
    report({
      kind: "warning",
      text: `${describeOutdated(stored.version.revision)}, so deploying them undoes it`,
    });
  const inform = (text: string): void => report({ kind: "info", text });
  const names = new Set(stores.supplied.map(({ name }) => name));
  const fields: FieldChange[] = [
    ...(stores.files
      ? edits.files.map(({ path }) => ({ field: path, remark: edits.isPasted ? "new" : "changed" }))
      : []),
    ...edits.variables
      .filter(({ name }) => names.has(name))
      .map((edit) => {
        const change = findSet(variables, edit).length > 0 ? "changed" : "added";
        return { field: edit.name, remark: edit.value === undefined ? "removed" : change };
      }),
  ];
  const change: ChangeStep = {
    kind: "change",
    effect: "update",
    type: "stored project",
    name: input.stack.name,
    fields,
  };
  if (fields.length > 0) report(change);
  const unstored = edits.variables.flatMap((it) =>
    it.value === undefined || names.has(it.name) ? [] : it.name,
  );
  if (!stores.files)
    inform("The swarm does not store this deployment's files, so keep your own copy");
  if (unstored.length > 0)
    inform(
      `The swarm does not store ${nameSome(unstored)}${stores.files ? ", which the files do not use" : ""}`,
    );
  const built = listBuiltImages(input).map(({ service }) => service);
  if (built.length > 0)
    inform(`Nothing is built, so the image of ${nameSome(built)} stays as it is`);
  if (authority)
    inform(
      `This deployment has only the rights of ${authority.limit.writers.join(" and ")}, who wrote a part of the project`,
    );
}
