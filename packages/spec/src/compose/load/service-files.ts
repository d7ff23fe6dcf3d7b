// Reads the `env_file` and `label_file` files of services.
import { parseVariableLines } from "../../parse/index.ts";
import type { ComposeProject } from "../model/file.ts";
import type { EnvFileReference } from "../model/files.ts";
import type { ComposeService } from "../model/service.ts";
import type { Pairs } from "../shape/dictionary.ts";
import { keepOrigin, placeOf } from "../shape/origin.ts";
import { invalidEncoding } from "../source/encoding.ts";
import type { Lookup } from "../source/interpolate.ts";
import type { Problems } from "../source/problems.ts";
import type { Budget } from "../source/size.ts";
import type { Loading } from "./files.ts";
import {
  parseVariables,
  type StoredEnvFiles,
  type VariableFile,
  type Variables,
} from "./variables.ts";

interface Context {
  readonly variables: Variables;
  readonly problems: Problems;
  readonly budget: Budget;
  readonly stored: StoredEnvFiles;
}

export function* readServiceFiles(
  project: ComposeProject,
  context: Context,
): Loading<ComposeProject> {
  const services = new Map<string, ComposeService>();
  for (const [name, service] of project.services) {
    const { env_file = [], label_file = [] } = service;
    const isSilent = env_file.length === 0 && label_file.length === 0;
    services.set(name, isSilent ? service : yield* readFilesOf(service, context));
  }
  return { ...project, services: keepOrigin(project.services, services) };
}

function* readFilesOf(service: ComposeService, context: Context): Loading<ComposeService> {
  const { env_file = [], label_file = [], environment, labels } = service;
  const own: Lookup = (name) => environment?.get(name) ?? undefined;
  const variables = yield* readAll(service, "env_file", env_file, { ...context, own });
  const files = label_file.map((path) => ({ path }));
  const found = yield* readAll(service, "label_file", files, { ...context, own: () => undefined });
  const changed = {
    ...service,
    ...(variables.size === 0 ? {} : { environment: join(variables, environment) }),
    ...(found.size === 0 ? {} : { labels: join(found, labels) }),
  };
  return keepOrigin(service, changed);
}

/** Values set in the service definition override those from files. */
function join<T>(
  fromFiles: ReadonlyMap<string, string>,
  own: Pairs<T> | undefined,
): Pairs<T | string> {
  const joined = new Map<string, T | string>([...fromFiles, ...(own ?? [])]);
  return own === undefined ? joined : keepOrigin(own, joined);
}

function* readAll(
  service: ComposeService,
  key: "env_file" | "label_file",
  references: readonly EnvFileReference[],
  { variables, problems, budget, own, stored }: Context & { readonly own: Lookup },
): Loading<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const [index, { path, required = true, format }] of references.entries()) {
    const answer = yield path;
    const place = placeOf(service[key], index) ?? placeOf(service, key);
    const isEnvFile = key === "env_file";
    if (answer.ok || (isEnvFile && answer.isMissing && stored.has(path))) {
      const inProject = stored.guard(variables.lookup, path);
      const outer: Lookup = (name) => inProject(name) ?? own(name) ?? found.get(name);
      const file = { path, text: answer.ok ? answer.text : "" };
      const parsed =
        format === "raw" ? readRaw(file, outer, problems) : parseVariables(file, outer, problems);
      const read = isEnvFile ? stored.fill(path, parsed) : parsed;
      let characters = 0;
      for (const name of read.names) {
        const value = read.lookup(name) ?? "";
        characters += value.length;
        found.set(name, value);
      }
      characters = Math.max(characters, file.text.length);
      budget.spend({ values: read.names.length + 1, characters }, place);
    } else if (required || !answer.isMissing) {
      const remedy =
        answer.remedy ??
        (answer.isMissing
          ? "create the file, or set required: false for it"
          : "make the file readable");
      problems.refuse(place, { what: `${path} cannot be read`, why: answer.why, remedy });
    }
  }
  return found;
}

/** Parses the format of `docker run --env-file`, in which quotes are part of the value. */
function readRaw(
  { path, text }: { readonly path: string; readonly text: string },
  outer: Lookup,
  problems: Problems,
): VariableFile {
  const found = new Map<string, string>();
  const lookup: Lookup = (name) => found.get(name);
  const invalid = text
    .split(/\r\n|\r|\n/)
    .findIndex((line) => !line.isWellFormed() && !/^\s*#/.test(line));
  const lines =
    invalid === -1 ? parseVariableLines(text) : ({ ok: false, ...invalidEncoding } as const);
  if (!lines.ok) {
    const { why, remedy } = lines;
    problems.refuse(
      { file: path, line: Math.max(invalid + 1, 1), column: 1 },
      { what: "the file cannot be used", why, remedy },
    );
    return { names: [], lookup };
  }
  for (const line of lines.value) {
    const equals = line.indexOf("=");
    const value = equals === -1 ? outer(line) : line.slice(equals + 1);
    if (value !== undefined) found.set(equals === -1 ? line : line.slice(0, equals), value);
  }
  return { names: [...found.keys()], lookup };
}
