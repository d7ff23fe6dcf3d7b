// Resolves a task's secrets and configs to the files that are created for it on the node.

import type {
  Config,
  ConfigReference,
  Driver,
  FileTarget,
  Secret,
  SecretReference,
  Task,
} from "@swarmkit/proto/types";
import { listMembers, type Member, resolvePath } from "@swarmkit/spec/pods";
import {
  countItems,
  expandTemplate,
  failed,
  type Parsed,
  parsed,
  parseEach,
  type TemplateFunction,
} from "@swarmkit/spec/template";
import { fromBytes, fromText, toBytes } from "../lib/byte-text.ts";
import { taskReferences } from "../model/task-references.ts";
import { type TemplateNode, taskScope } from "../model/task-scope.ts";
import { parseUserNumber } from "./user-number.ts";

/** Base directory for secrets with a relative target. Relative config targets are resolved from the root directory. */
const secretsDirectory = "/run/secrets";

/** A file that is made available to a task. Its content may be secret. */
export interface TaskFile {
  /** The normalized absolute path, as seen by the task. A sidecar's files are in a directory of their own. */
  readonly path: string;
  /** Set for a file that a sidecar sees, at `target`. */
  readonly sidecar?: { readonly name: string; readonly target: string };
  readonly data: Uint8Array;
  /** Permission bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** Looks up the objects that a task references. Returns undefined for a missing object. */
export interface FileSources {
  readonly secret: (id: string) => Secret | undefined;
  readonly config: (id: string) => Config | undefined;
}

interface Source {
  /** The label used in error messages, such as `secret key`. */
  readonly name: string;
  readonly file: FileTarget;
  readonly path: string;
  readonly spec: { readonly data: Uint8Array; readonly templating?: Driver | undefined };
  readonly isSecret: boolean;
}

/** Returns the task's files, or an error if any cannot be resolved. */
export function resolveFiles(
  task: Task,
  sources: FileSources,
  node: TemplateNode,
): Parsed<readonly TaskFile[]> {
  const files: TaskFile[] = [];
  for (const member of listMembers(task.spec)) {
    const own = resolveOwnFiles({ ...task, spec: member.spec }, sources, node);
    if (!own.ok) return own;
    for (const file of own.value) {
      const sidecar = { name: member.name, target: file.path };
      const path = directoryOf(member) + file.path;
      files.push(member.kind === "MAIN" ? file : { ...file, path, sidecar });
    }
  }
  return parsed(files);
}

export function selectFiles(
  files: readonly TaskFile[],
  { kind, name }: Member,
): readonly TaskFile[] {
  return files.filter(({ sidecar }) => sidecar?.name === (kind === "MAIN" ? undefined : name));
}

function directoryOf({ kind, name }: Member): string {
  return kind === "MAIN" ? "" : `/@${name}`;
}

function resolveOwnFiles(
  task: Task,
  sources: FileSources,
  node: TemplateNode,
): Parsed<readonly TaskFile[]> {
  const { secrets, configs } = taskReferences(task);
  const files = configs.filter(({ runtime }) => runtime === undefined);
  const found = parseEach([...secrets, ...files], (reference) => findSource(reference, sources));
  if (!found.ok) return found;
  const made = parseEach(found.value, (source) => toFile(source, { task, node, all: found.value }));
  if (!made.ok) return made;
  const paths = new Set<string>();
  for (const { path } of made.value) {
    if (paths.has(path)) return failed(`two secrets or configs have the same target ${path}`);
    paths.add(path);
  }
  return made;
}

/** Returns the `path` of each secret's file. */
export function secretPathsOf(task: Task): readonly string[] {
  return listMembers(task.spec).flatMap((member) =>
    taskReferences({ ...task, spec: member.spec }).secrets.flatMap(({ file }) =>
      file === undefined ? [] : [directoryOf(member) + resolvePath(secretsDirectory, file.name)],
    ),
  );
}

function findSource(
  reference: SecretReference | ConfigReference,
  sources: FileSources,
): Parsed<Source> {
  const isSecret = "secretId" in reference;
  const name = isSecret ? `secret ${reference.secretName}` : `config ${reference.configName}`;
  const { file } = reference;
  if (file === undefined)
    return failed(`${name} has no file target; only file targets are supported`);
  const object = isSecret ? sources.secret(reference.secretId) : sources.config(reference.configId);
  if (object === undefined) {
    return failed(`${name} is not on this node: check that it still exists`);
  }
  const path = resolvePath(isSecret ? secretsDirectory : "", file.name);
  return parsed({ name, file, path, spec: object.spec, isSecret });
}

interface Surroundings {
  readonly task: Task;
  readonly node: TemplateNode;
  readonly all: readonly Source[];
}

function toFile(source: Source, surroundings: Surroundings): Parsed<TaskFile> {
  const { name, file, path } = source;
  // An empty ID means root.
  const [uid, gid] = [file.uid, file.gid].map((id) => (id === "" ? 0 : parseUserNumber(id)));
  if (uid === undefined || gid === undefined) {
    return failed(`${name}: uid and gid must be numeric`);
  }
  const data = toData(source, surroundings);
  if (!data.ok) return data;
  // Go stores the file type in the upper bits of the mode.
  return parsed({ path, data: data.value, mode: file.mode & 0o777, uid, gid });
}

/** Returns the file's content: the object's data, expanded if it is a template. */
function toData({ name, spec, isSecret }: Source, surroundings: Surroundings): Parsed<Uint8Array> {
  const { templating, data } = spec;
  if (templating === undefined || templating.name === "") return parsed(data);
  if (templating.name !== "golang") {
    return failed(`${name}: unrecognized template type "${templating.name}": use golang`);
  }
  const { task, node, all } = surroundings;
  const scope = taskScope(task, node, fromText);
  const functions = {
    len: (args: Parameters<TemplateFunction>[0]) => countItems(args, (text) => text.length),
    secret: contentOf(all.filter((other) => other.isSecret)),
    config: contentOf(all.filter((other) => !other.isSecret)),
    env: variableOf(task.spec.container?.env ?? []),
  };
  const expanded = expandTemplate(fromBytes(data), { ...scope, functions });
  if (expanded.ok) return parsed(toBytes(expanded.value));
  // Truncate the error for secrets, because it may quote part of the template.
  const where = isSecret ? expanded.message.replace(/:.*/s, "") : expanded.message;
  return failed(`${name} cannot be expanded as a template: ${where}`);
}

/**
 * Implements the `secret` and `config` template functions, which return the unexpanded data of another of the task's
 * files by target name.
 */
function contentOf(sources: readonly Source[]): TemplateFunction {
  const dataOf = new Map(sources.map(({ file, spec }) => [fromText(file.name), spec.data]));
  return ([target]) => {
    const data = typeof target === "string" ? dataOf.get(target) : undefined;
    if (data !== undefined) return parsed(fromBytes(data));
    return failed("the task has no such secret or config: refer to it by its target name");
  };
}

/**
 * Implements the `env` template function, which returns a variable from the service spec, or an empty string if it is
 * unset.
 */
function variableOf(variables: readonly string[]): TemplateFunction {
  const entries = variables.map(fromText).filter((entry) => entry.includes("="));
  const values = new Map(
    // If a variable is defined twice, the first definition wins, as in SwarmKit.
    entries.reverse().map((entry) => {
      const separator = entry.indexOf("=");
      return [entry.slice(0, separator), entry.slice(separator + 1)];
    }),
  );
  return ([name]) => parsed((typeof name === "string" && values.get(name)) || "");
}
