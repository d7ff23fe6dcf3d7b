// The files that a task's secrets and configs come to on its node.
import type {
  Config,
  ConfigReference,
  Driver,
  FileTarget,
  Secret,
  SecretReference,
  Task,
} from "@swarmkit/proto/types";
import {
  countItems,
  expandTemplate,
  failed,
  type Parsed,
  parsed,
  parseEach,
  type TemplateFunction,
} from "@swarmkit/spec/template";
import { taskReferences } from "../model/task-references.ts";
import { type TemplateNode, taskScope } from "../model/task-scope.ts";
import { fromBytes, fromText, toBytes } from "./byte-text.ts";
import { parseUserNumber } from "./user-number.ts";

/** Where secrets are that name no place of their own; configs begin at the root. */
const secretsDirectory = "/run/secrets";

/** A file that a task finds where it runs. Its content may be secret. */
export interface TaskFile {
  /** Absolute and without detours, as the task sees it. */
  readonly path: string;
  readonly data: Uint8Array;
  /** Permission bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** Finds what a task refers to; undefined for what is not there. */
export interface FileSources {
  readonly secret: (id: string) => Secret | undefined;
  readonly config: (id: string) => Config | undefined;
}

interface Source {
  /** For messages: `secret key`. */
  readonly name: string;
  readonly file: FileTarget;
  readonly path: string;
  readonly spec: { readonly data: Uint8Array; readonly templating?: Driver | undefined };
  readonly isSecret: boolean;
}

/** The files of a task, or why it cannot have them. */
export function resolveFiles(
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
    if (paths.has(path)) return failed(`two secrets or configs are to be at ${path}`);
    paths.add(path);
  }
  return made;
}

function findSource(
  reference: SecretReference | ConfigReference,
  sources: FileSources,
): Parsed<Source> {
  const isSecret = "secretId" in reference;
  const name = isSecret ? `secret ${reference.secretName}` : `config ${reference.configName}`;
  const { file } = reference;
  if (file === undefined) return failed(`${name} is not to be a file, which is not supported`);
  const object = isSecret ? sources.secret(reference.secretId) : sources.config(reference.configId);
  if (object === undefined) {
    return failed(`${name} is not on this node: check that it still exists`);
  }
  const path = toAbsolute(isSecret ? secretsDirectory : "", file.name);
  return parsed({ name, file, path, spec: object.spec, isSecret });
}

interface Surroundings {
  readonly task: Task;
  readonly node: TemplateNode;
  readonly all: readonly Source[];
}

function toFile(source: Source, surroundings: Surroundings): Parsed<TaskFile> {
  const { name, file, path } = source;
  // Clients leave the number out when they mean root.
  const [uid, gid] = [file.uid, file.gid].map((id) => (id === "" ? 0 : parseUserNumber(id)));
  if (uid === undefined || gid === undefined) {
    return failed(`${name}: its file's uid and gid must be numbers`);
  }
  const data = toData(source, surroundings);
  if (!data.ok) return data;
  // Go keeps a file's kind in the higher bits.
  return parsed({ path, data: data.value, mode: file.mode & 0o777, uid, gid });
}

/** What the file holds: the object's data, or what it comes to as a template. */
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
  // A message may quote what stands between the braces.
  const where = isSecret ? expanded.message.replace(/:.*/s, "") : expanded.message;
  return failed(`${name} cannot be expanded as a template: ${where}`);
}

/** `secret` and `config`: what another file of the task holds, by its target, as it was created. */
function contentOf(sources: readonly Source[]): TemplateFunction {
  const dataOf = new Map(sources.map(({ file, spec }) => [fromText(file.name), spec.data]));
  return ([target]) => {
    const data = typeof target === "string" ? dataOf.get(target) : undefined;
    if (data !== undefined) return parsed(fromBytes(data));
    return failed("the task has no such file: name one by its target");
  };
}

/** `env`: a variable as the service's spec has it; empty when there is none. */
function variableOf(variables: readonly string[]): TemplateFunction {
  const entries = variables.map(fromText).filter((entry) => entry.includes("="));
  const values = new Map(
    // Of two with one name the first counts, as in SwarmKit.
    entries.reverse().map((entry) => {
      const separator = entry.indexOf("=");
      return [entry.slice(0, separator), entry.slice(separator + 1)];
    }),
  );
  return ([name]) => parsed((typeof name === "string" && values.get(name)) || "");
}

function toAbsolute(directory: string, name: string): string {
  const steps: string[] = [];
  for (const step of (name.startsWith("/") ? name : `${directory}/${name}`).split("/")) {
    if (step === "..") steps.pop();
    else if (step !== "" && step !== ".") steps.push(step);
  }
  return `/${steps.join("/")}`;
}
