// Decides which edits a deployment stores, and says so in its plan.

import type { ProjectVariable } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import type { Stack } from "@swarmkit/spec/compose";
import { nameSome } from "@swarmkit/spec/parse";
import type { CommandContext } from "../../operations/command/context.ts";
import type { ChangeStep, FieldChange, Message } from "../../view-model/steps.ts";
import type { PlanInput } from "../plan/plan.ts";
import { unfoldStack } from "../plan/pod-parts.ts";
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

/** The swarm has neither build contexts nor the files of secrets, so it keeps what was made from them. */
export function describeIneffective(edited: Stack, stored: Stack): readonly Message[] {
  const list = (stack: Stack): ReadonlyMap<string, unknown> =>
    new Map<string, unknown>([
      ...unfoldStack(stack).services.flatMap(({ build, key }) =>
        build ? [[`services.${key}.build`, [build.words, build.input]] as const] : [],
      ),
      ...stack.secrets.flatMap(({ key, source }) =>
        source.kind === "file" ? [[`secrets.${key}.file`, source.path] as const] : [],
      ),
    ]);
  const before = list(stored);
  return [...list(edited)]
    .filter(([key, value]) => !isEqual(before.get(key), value))
    .map(([key]) => ({
      kind: "warning",
      text: `your change to ${key} has no effect, because the swarm does not have the files that it needs`,
      remedy: "make the change in the project's directory, and deploy from there",
    }));
}
