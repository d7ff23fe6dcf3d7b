// Loads a project from the user's options and files, ready to be printed or deployed.
import { toServiceName } from "../convert/names.ts";
import type { ComposeProject } from "../model/file.ts";
import { placeOf } from "../shape/origin.ts";
import { interpolate } from "../source/interpolate.ts";
import { folderOf, isWindowsPath, joinPath, lastPart, resolvePath } from "../source/paths.ts";
import type { Place } from "../source/place.ts";
import type { Problems } from "../source/problems.ts";
import { Budget, LimitExceeded } from "../source/size.ts";
import { findBuildSecrets } from "./build-secrets.ts";
import { checkProject } from "./check-project.ts";
import { type Loading, readingOnce, recording } from "./files.ts";
import { FileLoader } from "./load-files.ts";
import { normalizeProject } from "./normalize.ts";
import { selectServices } from "./profiles.ts";
import { readServiceFiles } from "./service-files.ts";
import { type StoredOptions, StoredVariables, type VariableUse } from "./stored-variables.ts";
import { readDotEnv, readVariableFiles, Variables } from "./variables.ts";

const names = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"] as const;
const overrides = [
  "compose.override.yaml",
  "compose.override.yml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
] as const;

export interface ProjectOptions {
  /** The paths as the user gave them; `-` is standard input. If empty, the files are discovered. */
  readonly files: readonly string[];
  /** The working directory, as an absolute path. A Windows path selects Compose's rules for Windows. */
  readonly folder: string;
  readonly projectFolder?: string | undefined;
  readonly name?: string | undefined;
  readonly envFiles?: readonly string[];
  readonly profiles?: readonly string[];
  /** Disables variable interpolation. Only for `config`, because the result cannot be deployed. */
  readonly keepsVariables?: boolean;
  /** The user's environment variables. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The variables that the swarm stores for the project. They have the lowest precedence. */
  readonly stored?: StoredOptions | undefined;
}

export interface LoadedProject {
  readonly project: ComposeProject;
  /** The base directory for the project's relative paths. */
  readonly folder: string;
  /** Looks up a variable at a position, since an included file can have its own variables. */
  readonly lookupAt: (place: Place | undefined, name: string) => string | undefined;
  readonly sources: ProjectSources;
  readonly variables: VariableUse;
  /** By service name, the profiles of each service that is left out because none of them is enabled. */
  readonly inactive: ReadonlyMap<string, readonly string[]>;
}

/** The files that make up a project, as absolute paths or `-`. */
export interface ProjectSources {
  /** The Compose files, in merge order. */
  readonly files: readonly string[];
  /** What selected them. A discovered second file is an override file. */
  readonly origin: "options" | "COMPOSE_FILE" | "discovery";
  /** Env files, and the files that the Compose files refer to. */
  readonly others: readonly string[];
  /** Those of `others` that have the project's own variables. */
  readonly envFiles: readonly string[];
}

/** Returns undefined if there are no usable files. The reasons are reported to `problems`. */
export function* loadProject(
  options: ProjectOptions,
  problems: Problems,
): Loading<LoadedProject | undefined> {
  try {
    return yield* readingOnce(loadWithin(new Budget(), options, problems));
  } catch (error) {
    if (!(error instanceof LimitExceeded)) throw error;
    error.report(problems);
    return undefined;
  }
}

/** Reads no more than the name needs. Returns undefined if there are no files, and nothing else names a project. */
export function* findProjectName(
  options: ProjectOptions,
  problems: Problems,
): Loading<string | undefined> {
  try {
    const settled = yield* readingOnce(settle(options, problems, new Budget()));
    if (settled === undefined) return options.environment["COMPOSE_PROJECT_NAME"] || undefined;
    return yield* findName(options, { ...settled, problems });
  } catch (error) {
    if (!(error instanceof LimitExceeded)) throw error;
    error.report(problems);
    return "";
  }
}

function* loadWithin(
  budget: Budget,
  options: ProjectOptions,
  problems: Problems,
): Loading<LoadedProject | undefined> {
  const settled = yield* settle(options, problems, budget);
  if (settled === undefined) {
    problems.refuse(undefined, {
      what: "no Compose file was found",
      why: `there is no compose.yaml in ${options.folder} or any parent directory`,
      remedy: "specify one with -f",
    });
    return undefined;
  }
  const { files, folder, loader, origin, read, stored } = settled;
  const envFiles = [...read];
  const name = yield* findName(options, { ...settled, problems });
  const variables = settled.variables.set("COMPOSE_PROJECT_NAME", name);
  const model = yield* recording(loader.load(files, { folder, variables }), read);
  const profiles = options.profiles ?? [];
  const active = profiles.length > 0 ? profiles : split(variables.lookup("COMPOSE_PROFILES"));
  const whole = normalizeProject({ ...model, name });
  const selected = selectServices(whole, active, problems);
  const project = yield* recording(
    readServiceFiles(selected, { variables, problems, budget, stored }),
    read,
  );
  checkProject(project, problems);
  const lookupAt = (place: Place | undefined, wanted: string): string | undefined =>
    (loader.variablesAt(place) ?? variables).lookup(wanted);
  const others = [...read].filter((path) => !files.includes(path));
  const sources = { files, origin, others, envFiles };
  const left = [...whole.services].filter(([key]) => !selected.services.has(key));
  const inactive = new Map(
    left.map(([key, service]) => [toServiceName(name, key), service.profiles ?? []]),
  );
  const loaded = { project, folder, lookupAt, sources, inactive };
  if (options.stored) lookUpData(loaded, "deployed");
  // A build's secrets are often the user's own credentials, and must not reach the swarm.
  const use = stored.describeUse(() => options.stored && lookUpData(loaded, "built"));
  return { ...loaded, variables: use };
}

/** Uses the variables of secrets and configs now, because the conversion is too late to be noted. */
function lookUpData(
  { lookupAt, project }: Pick<LoadedProject, "lookupAt" | "project">,
  which: "built" | "deployed",
): void {
  const builtKeys = findBuildSecrets(project);
  const secrets = [...project.secrets].filter(
    ([key]) => builtKeys.has(key) === (which === "built"),
  );
  for (const [, data] of [...secrets, ...project.configs])
    if (data.environment !== undefined) lookupAt(placeOf(data, "environment"), data.environment);
}

interface Settled extends Pick<ProjectSources, "files" | "origin"> {
  /** The files that have been used so far. */
  readonly read: Set<string>;
  readonly folder: string;
  readonly variables: Variables;
  readonly loader: FileLoader;
  readonly stored: StoredVariables;
}

/** Determines the files, the project directory and the variables. Each can depend on the previous one. */
function* settle(
  options: ProjectOptions,
  problems: Problems,
  budget: Budget,
): Loading<Settled | undefined> {
  const { folder: start, environment, keepsVariables = false } = options;
  const isWindows = isWindowsPath(start);
  const home = environment[isWindows ? "USERPROFILE" : "HOME"];
  const resolve = (path: string): string => (path === "-" ? path : resolvePath(start, path, home));
  const exported = Variables.fromEnvironment(environment, isWindows);
  // Windows shells do not export PWD, so Compose sets it.
  const shell = isWindows ? exported.set("PWD", exported.substitute("PWD") ?? start) : exported;
  const envFiles =
    (options.envFiles ?? []).length > 0
      ? options.envFiles
      : split(environment["COMPOSE_ENV_FILES"]);
  const isNamed = envFiles !== undefined && envFiles.length > 0;
  const isOff = /^(?:1|true)$/i.test(environment["COMPOSE_DISABLE_ENV_FILE"] ?? "");
  const read = new Set<string>();
  const stored = new StoredVariables(options.stored, problems);
  const context = { problems, budget, fallBack: stored.fallBack };
  let variables = shell;
  if (isNamed) {
    const reading = readVariableFiles(envFiles.map(resolve), { ...context, variables });
    variables = shell.with(yield* recording(reading, read));
  } else if (!isOff)
    variables = shell.with(yield* recording(readDotEnv(start, { ...context, variables }), read));
  const { files, origin } = yield* findFiles(options, {
    variables: stored.complete(variables, shell),
    resolve,
    problems,
  });
  const first = files.find((file) => file !== "-");
  if (files.length === 0) return undefined;
  const given = options.projectFolder;
  const folder = given === undefined ? folderOf(first ?? `${start}/-`) : resolve(given);
  if (!isNamed && !isOff && folder !== start) {
    variables = variables.with(
      yield* recording(readDotEnv(folder, { ...context, variables }), read),
    );
  }
  stored.folder = folder;
  const showPath = (path: string): string =>
    path.startsWith(start + (isWindows ? "\\" : "/")) ? path.slice(start.length + 1) : path;
  return {
    files,
    origin,
    read,
    folder,
    stored,
    variables: stored.complete(variables, shell),
    loader: new FileLoader({ problems, budget, home, showPath, keepsVariables, stored }),
  };
}

function* findFiles(
  { files, folder }: ProjectOptions,
  how: {
    readonly variables: Variables;
    readonly resolve: (path: string) => string;
    readonly problems: Problems;
  },
): Loading<Pick<ProjectSources, "files" | "origin">> {
  const { variables, resolve, problems } = how;
  if (files.length > 0) return { files: files.map(resolve), origin: "options" };
  const separator =
    variables.lookup("COMPOSE_PATH_SEPARATOR") ?? (isWindowsPath(folder) ? ";" : ":");
  const named = split(variables.lookup("COMPOSE_FILE"), separator);
  if (named.length > 0) return { files: named.map(resolve), origin: "COMPOSE_FILE" };
  return { files: yield* discoverFiles(folder, problems), origin: "discovery" };
}

function split(text: string | undefined, separator = ","): readonly string[] {
  return (text ?? "").split(separator).filter((part) => part.trim() !== "");
}

/** Takes the project name from the options, the variables, the files or the directory name, in that order. */
function* findName(
  { name }: ProjectOptions,
  { files, folder, variables, loader, problems }: Settled & { readonly problems: Problems },
): Loading<string> {
  const given = name ?? variables.lookup("COMPOSE_PROJECT_NAME");
  if (given !== undefined && given !== "") return given;
  let inFiles: string | undefined;
  for (const file of files) {
    for (const document of yield* loader.readDocuments(file)) {
      const value = document.kind === "mapping" ? document.entries.get("name")?.value : undefined;
      if (value?.kind !== "text") continue;
      const text = interpolate(value.text, variables.substitute);
      if (text.ok) inFiles = text.text;
      else problems.refuse(value.place, { what: "the project name cannot be used", ...text });
    }
  }
  return toName(inFiles ?? "") || toName(lastPart(folder)) || "default";
}

/** Removes the characters that a project name may not contain. */
function toName(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, "")
    .replace(/^[_-]+/, "");
}

/**
 * Finds a project's Compose files when the user specifies none. Searches the directory and its parents. Returns an
 * empty list if no file is found.
 */
function* discoverFiles(folder: string, problems: Problems): Loading<readonly string[]> {
  for (let place = folder; ; place = folderOf(place)) {
    const found = yield* findAll(place, names);
    const [first, second] = found;
    if (first !== undefined) {
      if (second !== undefined) {
        problems.warn(undefined, {
          what: `${second} is ignored`,
          why: `${first} takes precedence`,
          remedy: "pass both with -f to merge them",
        });
      }
      const [override] = yield* findAll(place, overrides);
      return override === undefined ? [first] : [first, override];
    }
    if (place === folderOf(place)) return [];
  }
}

function* findAll(folder: string, candidates: readonly string[]): Loading<readonly string[]> {
  const found: string[] = [];
  for (const name of candidates) {
    const path = joinPath(folder, name);
    const answer = yield path;
    if (answer.ok || !answer.isMissing) found.push(path);
  }
  return found;
}
