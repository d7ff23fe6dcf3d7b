// Lays a user's edits over a stack's stored project, and notices when the project has changed under them.

import { getCodec } from "@swarmkit/proto";
import { listRecordsOf } from "@swarmkit/proto/records";
import type { ProjectVariable } from "@swarmkit/proto/types";
import { nameSome } from "@swarmkit/spec/parse";
import { stackRecords } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { toMs } from "../../format/time.ts";
import {
  isSameVariable,
  listChangesSince,
  type ProjectBase,
  type ProjectEdits,
  type ProjectSummary,
  pastedFile,
  toBase,
  toStamp,
  type VariableEdit,
  type VariableRow,
} from "../../view-model/areas/project.ts";
import { loadStoredFiles, type StoredFiles } from "./project-files.ts";
import { findDeployedMs, targetOf } from "./undeployed.ts";
import { dotEnv, noProject, toGroup } from "./variables.ts";

/** A pasted file has no directory, and no user's home directory. */
export const noDirectory = { directory: "/project", userDirectory: "" } as const;

export async function summarizeProject(
  client: ControlClient,
  stack: string,
): Promise<ProjectSummary> {
  const stored = await client.call("GetProject", { stack }).catch(ignoring("UNIMPLEMENTED"));
  const project = stored ?? noProject;
  const { currentRevision, isOutdated, variables, versions } = project;
  const history = (await listRecordsOf(client, stackRecords, stack)).map(({ record }) => record);
  const last = history.at(-1);
  const target = targetOf(last);
  const deployedMs = target === undefined ? Infinity : findDeployedMs(project, history, target);
  const version = versions.find(({ revision }) => revision === currentRevision);
  const groups = Map.groupBy(variables, ({ file, name }) => `${name}=${toGroup(file)}`);
  const rows = [...groups.values()].map((all) => {
    const { author, file, name, updatedAt } = all.reduce((newest, it) =>
      toMs(it.updatedAt) > toMs(newest.updatedAt) ? it : newest,
    );
    const isRemoved = all.every((it) => it.isRemoved);
    const at = toMs(updatedAt);
    const isLeftOver =
      version?.revision === last?.number && at > deployedMs && at <= (last?.createdAt ?? 0);
    return { name, file: toGroup(file), author, updatedAt: at, isRemoved, isLeftOver };
  });
  return {
    variables: rows,
    ...(last && {
      latest: {
        revision: last.number,
        author: last.author,
        changes: last.changes,
        outcome: last.outcome,
        target,
      },
    }),
    ...(version && {
      files: {
        revision: version.revision,
        digest: version.digest,
        author: version.author,
        isOutdated,
        writers: version.limit?.writers ?? [],
      },
    }),
  };
}

/** Throws CliError if the project is no longer the one that was edited. */
export async function checkBase(
  client: ControlClient,
  stack: string,
  base: ProjectBase,
): Promise<ProjectSummary> {
  const project = await summarizeProject(client, stack);
  const changes = listChangesSince(base, project);
  // The page capitalizes the first word, which must therefore not be a user's name.
  if (changes.length > 0) throw changedMeanwhile(stack, `meanwhile, ${nameSome(changes)}`);
  return project;
}

/** Call it as soon as the edits' own deployment has failed. A variable that somebody else has changed still conflicts. */
export async function findBaseAfter(
  client: ControlClient,
  stack: string,
  { base, variables }: ProjectEdits,
): Promise<ProjectBase> {
  const project = await summarizeProject(client, stack);
  const known = new Set(base.stamps);
  const isOwn = (row: VariableRow): boolean =>
    row.author === project.latest?.author && variables.some((it) => isSameVariable(it, row));
  const rows = project.variables.filter((row) => known.has(toStamp(row)) || isOwn(row));
  return toBase({ ...project, variables: rows });
}

export function changedMeanwhile(stack: string, why: string): CliError {
  return new CliError("conflict", {
    what: `stack ${stack} has changed since you began to edit it`,
    why,
    remedy: "your draft is kept; return to it, review the changes, and deploy again",
  });
}

/** Loads the current files, even if they are outdated. Throws CliError unless they have the digest. */
export async function loadBaseFiles(
  client: ControlClient,
  stack: string,
  digest: string,
): Promise<StoredFiles> {
  const stored = await loadStoredFiles(client, stack, undefined);
  if (stored.version.digest === digest) return stored;
  throw changedMeanwhile(stack, `${stored.version.author} stored other files`);
}

/**
 * The files keep their writers' limit, because a user who changes a line has not vouched for the rest. Without `stored`,
 * the result has nothing that anyone else wrote.
 */
export function editFiles(
  stored: StoredFiles | undefined,
  edits: ProjectEdits["files"],
): StoredFiles {
  const { project, ...rest } = stored ?? {
    version: getCodec("ProjectVersion").create({}),
    project: getCodec("ProjectFiles").create({
      ...noDirectory,
      composeFiles: [pastedFile],
      files: [{ path: pastedFile }],
    }),
    isOutdated: false,
  };
  const files = new Map(project.files.map((file) => [file.path, file]));
  for (const { path, text } of edits) {
    const { data, isExecutable = false } = files.get(path) ?? {};
    // The editor's lines end with LF.
    const hasCrLf = data !== undefined && Buffer.from(data).includes("\r\n");
    const bytes = Buffer.from(hasCrLf ? text.replace(/\r?\n/g, "\r\n") : text);
    files.set(path, { path, data: bytes, isExecutable });
  }
  return { ...rest, project: { ...project, files: [...files.values()] } };
}

export interface EditedVariables {
  readonly all: readonly ProjectVariable[];
  /** Those of `all` that the user has written, each with the time of the stored one that it replaces. */
  readonly changed: readonly ProjectVariable[];
}

/** Only the edited variables become the user's own. The others keep their writers' limits. */
export function editVariables(
  known: readonly ProjectVariable[],
  { isPasted, variables }: ProjectEdits,
): EditedVariables {
  const all = new Map(known.map((it) => [keyOf(it), it]));
  const changed = new Map<string, ProjectVariable>();
  for (const edit of variables) {
    const { name, value } = edit;
    const homes = findSet(known, edit).map(({ file }) => file);
    // A service may name .env as its env_file.
    const isInDotEnv = edit.file === "" && (isPasted || homes.length === 0);
    const added = value === undefined ? [] : [edit.file, ...(isInDotEnv ? [dotEnv] : [])];
    for (const file of [...homes, ...added]) {
      const key = keyOf({ file, name });
      const { updatedAt } = all.get(key) ?? {};
      const isRemoved = value === undefined;
      changed.set(key, { name, file, value: value ?? "", isRemoved, author: "", updatedAt });
    }
  }
  return { all: [...new Map([...all, ...changed]).values()], changed: [...changed.values()] };
}

/** Returns the stored variables behind a row of the summary. */
export function findSet(
  known: readonly ProjectVariable[],
  { file, name }: VariableEdit,
): readonly ProjectVariable[] {
  return known.filter((it) => it.name === name && toGroup(it.file) === file && !it.isRemoved);
}

export function keyOf({ file, name }: Pick<ProjectVariable, "file" | "name">): string {
  return `${name}=${file}`;
}
