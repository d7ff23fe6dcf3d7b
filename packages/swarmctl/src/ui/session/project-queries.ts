// Answers the editor's queries.

import { getCodec } from "@swarmkit/proto";
import type { ProjectFiles, ProjectVariable } from "@swarmkit/proto/types";
import type { Problem } from "@swarmkit/spec/compose";
import { keepProjectRow, readSetting } from "@swarmkit/spec/defaults";
import { toStringMap } from "@swarmkit/spec/records";
import { CliError } from "../../base/errors.ts";
import { decodeLeniently } from "../../base/parse/decode-text.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { checkStackVisible } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { checkEdits } from "../../stack/stored/check-edits.ts";
import { compareFiles } from "../../stack/stored/compare-files.ts";
import {
  editFiles,
  editVariables,
  findSet,
  loadBaseFiles,
  summarizeProject,
} from "../../stack/stored/edit-project.ts";
import { mergeLines } from "../../stack/stored/merge-lines.ts";
import type { StoredFiles } from "../../stack/stored/project-files.ts";
import { nameIn } from "../../stack/stored/project-sources.ts";
import { listVariables } from "../../stack/stored/variables.ts";
import {
  type DraftFile,
  type FileText,
  type Lint,
  type Merge,
  type ProjectEdits,
  type ProjectQueries,
  toExact,
} from "../../view-model/areas/project.ts";
import { hasRight } from "../../view-model/rights.ts";
import type { Handlers } from "./handlers.ts";

/** Of all the drafts of one login. */
const draftsLengthMax = 2 * 2 ** 20;
const draftsMax = 50;
const checksMax = 5;
/** Stands for each stored value while files are checked. */
const hidden = "hidden-value";

export interface Workspace {
  readonly isReadOnly: boolean;
  /** By stack. Files may contain passwords, so drafts exist only in this memory, and end with the login. */
  readonly drafts: Map<string, string>;
}

export function createProjectHandlers({
  drafts,
  isReadOnly,
}: Workspace): Handlers<keyof ProjectQueries> {
  /** The files that were opened last. Reading them for each check would flood the audit log. */
  let opened: { readonly stack: string; readonly stored: StoredFiles } | undefined;
  const open = async ({ client }: CommandContext, stack: string, digest: string) => {
    const stored = await loadBaseFiles(client, stack, digest);
    opened = { stack, stored };
    return stored;
  };
  const reopen = (context: CommandContext, stack: string, digest: string) =>
    opened?.stack === stack && opened.stored.version.digest === digest
      ? opened.stored
      : open(context, stack, digest);
  const handlers: Handlers<keyof ProjectQueries> = {
    project: async ({ client }, { stack }) =>
      stack === "" ? { variables: [] } : await summarizeProject(client, stack),
    async composeFiles(context, { digest, stack }) {
      return toExact(await listTexts(context, stack, (await open(context, stack, digest)).project));
    },
    async variableValue({ client }, { stack, ...row }) {
      const [found] = findSet(await listVariables(client, stack, { revealsValues: true }), row);
      if (found !== undefined) return toExact(found.value);
      const why = `stack ${stack} no longer stores it`;
      throw new CliError("not-found", { what: `cannot show ${row.name}`, why, remedy: "add it" });
    },
    async lint(context, { edits, stack }) {
      // The leader authorizes this request, which the opened files would not need.
      const known = await listHidden(context, stack);
      const stored = edits.isPasted ? undefined : await reopen(context, stack, edits.base.digest);
      return await lint(context, stack, editFiles(stored, edits.files).project, edits, known);
    },
    composeKeys: async (_, { path }) =>
      (await import("../../stack/load/compose.ts")).listKeys(path),
    async merge(context, { digest, files, stack }) {
      const { project, version } = await open(context, stack, digest);
      return toExact(merge(files, await listTexts(context, stack, project), version.author));
    },
    async draft({ client }, { next, stack }) {
      if (next !== undefined) return keepDraft(drafts, stack, next);
      if (stack !== "") await checkStackVisible(client, stack, "edit");
      return drafts.get(stack) ?? "";
    },
  };
  // The managers refuse a viewer, but know nothing of --read-only.
  const guarded = Object.entries(handlers).map(([name, handler]) => [
    name,
    async (...[context, request, user]: Parameters<typeof handlers.project>) => {
      if (hasRight({ isReadOnly, user }, "services"))
        return await handler(context, request as never, user);
      throw new CliError("auth", {
        what: "cannot show the stack's files and variables",
        why: isReadOnly ? "'swarmctl web' is read-only" : "the viewer role may not read them",
        remedy: isReadOnly ? "restart it without --read-only" : "ask an administrator",
      });
    },
  ]);
  return Object.fromEntries(guarded);
}

function keepDraft(drafts: Map<string, string>, stack: string, next: string): string {
  const all = [...new Map(drafts).set(stack, next)].filter(([, draft]) => draft !== "");
  if (
    all.length > draftsMax ||
    all.flat().reduce((sum, it) => sum + it.length, 0) > draftsLengthMax
  )
    throw new CliError("failed", {
      what: "the draft would not survive a reload",
      why: `a login keeps ${draftsMax} drafts, with ${draftsLengthMax / 2 ** 20} MiB in all`,
      remedy: "deploy or discard your other drafts",
    });
  if (next === "") drafts.delete(stack);
  else drafts.set(stack, next);
  return "";
}

async function listHidden(
  { client }: CommandContext,
  stack: string,
): Promise<readonly ProjectVariable[] | undefined> {
  if (stack === "") return [];
  const project = await client.call("GetProject", { stack }).catch(ignoring("UNIMPLEMENTED"));
  return project?.variables.map((it) => ({ ...it, value: hidden }));
}

/** The stored files do not say which of them an `include` or an `extends` has read, but the loader does. */
async function listTexts(
  context: CommandContext,
  stack: string,
  project: ProjectFiles,
): Promise<readonly FileText[]> {
  const { paths } = await checkEdits(
    context,
    stack,
    project,
    (await listHidden(context, stack)) ?? [],
  );
  const names = [...project.composeFiles, ...paths.map((it) => nameIn(project.directory, it))];
  return [...new Set(names)].flatMap((path) => {
    const text = readText(project, path);
    return text === undefined ? [] : { path, text };
  });
}

function readText({ files }: ProjectFiles, path: string): string | undefined {
  const data = files.find((it) => it.path === path)?.data;
  return data && decodeLeniently(data)?.replace(/\r\n?/g, "\n");
}

/** `known` is undefined under a leader that stores no projects. */
async function lint(
  context: CommandContext,
  name: string,
  project: ProjectFiles,
  edits: ProjectEdits,
  known: readonly ProjectVariable[] | undefined,
): Promise<Lint> {
  const { all } = editVariables(known ?? [], edits);
  const { paths, problems, stack } = await checkEdits(context, name || "new", project, all);
  const unknown = new Set(
    all.flatMap((it) => (it.value === hidden && !it.isRemoved ? it.name : [])),
  );
  const rows = problems.flatMap(({ kind, place, remedy, variable, what, why }) => {
    const { column = 0, file = "", line = 0 } = place ?? {};
    const path = file.startsWith("/") ? nameIn(project.directory, file) : file;
    const text = `${what}: ${why}; ${remedy}`.replaceAll(`${project.directory}/`, "");
    const source = readText(project, path)?.split("\n")[line - 1] ?? "";
    const names = source.slice(column - 1).match(/(?<=\$\{?)\w+/g) ?? [];
    // Only the plan, which has the real values, can judge a setting that contains one.
    const isGuess = text.includes(hidden) || names.some((it) => unknown.has(it));
    return isGuess && !variable ? [] : { isError: kind !== "warning", path, line, column, text };
  });
  for (const { path } of stack ? edits.files : [])
    if (!paths.some((it) => nameIn(project.directory, it) === path)) {
      const text = "the project no longer uses this file, so a deployment does not store it";
      rows.push({ isError: false, path, line: 1, column: 1, text });
    }
  const missing = await listMissing(problems, async (names) => {
    const assumed = names.map((it) =>
      getCodec("ProjectVariable").create({ name: it, value: hidden }),
    );
    return (await checkEdits(context, name || "new", project, [...all, ...assumed])).problems;
  });
  const [cluster] = (await context.client.call("ListClusters", {})).clusters;
  const isKept = stack?.services.some(({ spec }) => {
    const labels = toStringMap(spec.annotations?.labels);
    return (
      known !== undefined && readSetting(keepProjectRow, { annotations: { labels } }, cluster?.spec)
    );
  });
  return { problems: rows, missing, ...(stack?.services.length && { isKept: isKept === true }) };
}

/** A required variable ends the interpolation of its value, which hides the others in it until it is set. */
async function listMissing(
  first: readonly Problem[],
  checkWith: (names: readonly string[]) => Promise<readonly Problem[]>,
): Promise<readonly string[]> {
  const names = new Set<string>();
  for (let [problems, round] = [first, 1]; ; round += 1) {
    for (const { variable } of problems) if (variable) names.add(variable);
    const mayHide = problems.some((it) => it.variable && !it.isUnsetVariable);
    if (!mayHide || round === checksMax) return [...names];
    problems = await checkWith([...names]);
  }
}

/** An edited file that the others have removed stays in the draft, so that its text is not lost. */
function merge(mine: readonly DraftFile[], theirs: readonly FileText[], author: string): Merge {
  const overlaps: string[] = [];
  const files = theirs.map(({ path, text }) => {
    const own = mine.find((it) => it.path === path) ?? { original: text, text };
    const merged = mergeLines(own.original, own.text, text, author);
    if (merged.hasOverlap) overlaps.push(path);
    return { path, original: text, text: merged.text };
  });
  const left = mine.filter(
    (it) => it.text !== it.original && !theirs.some(({ path }) => path === it.path),
  );
  const toSet = (title: string, all: readonly FileText[]) => ({
    title,
    files: all.map(({ path, text }) => ({ path, data: Buffer.from(text) })),
  });
  const originals = mine.map(({ original, path }) => ({ path, text: original }));
  const difference = compareFiles(toSet("as you opened it", originals), toSet(author, theirs));
  return { difference, files: [...files, ...left], overlaps };
}
