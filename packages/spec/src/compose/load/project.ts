// From the user's options and files to a project that can be shown and deployed.
import type { ComposeFile } from "../model/file.ts";
import type { ComposeNetwork } from "../model/networks.ts";
import type { ComposeService } from "../model/service.ts";
import type { ComposeData, ComposeVolume } from "../model/storage.ts";
import { interpolate } from "../source/interpolate.ts";
import { folderOf, lastPart, resolvePath } from "../source/paths.ts";
import type { Place } from "../source/place.ts";
import type { Problems } from "../source/problems.ts";
import { Budget, LimitExceeded } from "../source/size.ts";
import { checkProject } from "./check-project.ts";
import { discoverFiles } from "./discover.ts";
import { type Loading, readingOnce } from "./files.ts";
import { FileLoader } from "./load-files.ts";
import { normalizeProject } from "./normalize.ts";
import { selectServices } from "./profiles.ts";
import { readServiceFiles } from "./service-files.ts";
import { readDotEnv, readVariableFiles, Variables } from "./variables.ts";

export interface ProjectOptions {
  /** As the user named them; `-` is standard input. Without any they are looked for. */
  readonly files: readonly string[];
  /** Where the user is. An absolute path. */
  readonly folder: string;
  readonly projectFolder?: string | undefined;
  readonly name?: string | undefined;
  readonly envFiles?: readonly string[];
  readonly profiles?: readonly string[];
  /** Leaves variables as they are written: for `config`, since nothing can be deployed so. */
  readonly keepsVariables?: boolean;
  /** The variables of the user's shell. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export interface ComposeProject extends ComposeFile {
  readonly name: string;
  readonly services: ReadonlyMap<string, ComposeService>;
  readonly networks: ReadonlyMap<string, ComposeNetwork>;
  readonly volumes: ReadonlyMap<string, ComposeVolume>;
  readonly secrets: ReadonlyMap<string, ComposeData>;
  readonly configs: ReadonlyMap<string, ComposeData>;
}

export interface LoadedProject {
  readonly project: ComposeProject;
  /** Where its relative paths begin. */
  readonly folder: string;
  /** A variable where a file stands: what it includes may have some of its own. */
  readonly lookupAt: (place: Place | undefined, name: string) => string | undefined;
}

/** Undefined when there are no files, or none that can be used; problems say why. */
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

function* loadWithin(
  budget: Budget,
  options: ProjectOptions,
  problems: Problems,
): Loading<LoadedProject | undefined> {
  const settled = yield* settle(options, problems, budget);
  if (settled === undefined) return undefined;
  const { files, folder, loader } = settled;
  const name = yield* findName(options, { ...settled, problems });
  const variables = settled.variables.set("COMPOSE_PROJECT_NAME", name);
  const model = yield* loader.load(files, { folder, variables });
  const profiles = options.profiles ?? [];
  const active = profiles.length > 0 ? profiles : split(variables.lookup("COMPOSE_PROFILES"));
  const selected = selectServices(normalizeProject({ ...model, name }), active, problems);
  const project = yield* readServiceFiles(selected, { variables, problems, budget });
  checkProject(project, problems);
  const lookupAt = (place: Place | undefined, wanted: string): string | undefined =>
    (loader.variablesAt(place) ?? variables).lookup(wanted);
  return { project, folder, lookupAt };
}

interface Settled {
  /** Absolute paths. */
  readonly files: readonly string[];
  readonly folder: string;
  readonly variables: Variables;
  readonly loader: FileLoader;
}

/** Finds the files, the project's folder and its variables: each may depend on the one before. */
function* settle(
  options: ProjectOptions,
  problems: Problems,
  budget: Budget,
): Loading<Settled | undefined> {
  const { folder: start, environment, keepsVariables = false } = options;
  const home = environment["HOME"];
  const resolve = (path: string): string => (path === "-" ? path : resolvePath(start, path, home));
  const shell = new Variables((name) =>
    Object.hasOwn(environment, name) ? environment[name] : undefined,
  );
  const envFiles =
    (options.envFiles ?? []).length > 0
      ? options.envFiles
      : split(environment["COMPOSE_ENV_FILES"]);
  const isNamed = envFiles !== undefined && envFiles.length > 0;
  const isOff = /^(?:1|true)$/i.test(environment["COMPOSE_DISABLE_ENV_FILE"] ?? "");
  let variables = shell;
  if (isNamed) {
    variables = shell.with(
      yield* readVariableFiles(envFiles.map(resolve), { variables, problems }),
    );
  } else if (!isOff) variables = shell.with(yield* readDotEnv(start, { variables, problems }));
  const files = yield* findFiles(options, { variables, resolve, problems });
  const first = files.find((file) => file !== "-");
  if (files.length === 0) return undefined;
  const given = options.projectFolder;
  const folder = given === undefined ? folderOf(first ?? `${start}/-`) : resolve(given);
  if (!isNamed && !isOff && folder !== start) {
    variables = variables.with(yield* readDotEnv(folder, { variables, problems }));
  }
  const showPath = (path: string): string =>
    path.startsWith(`${start}/`) ? path.slice(start.length + 1) : path;
  return {
    files,
    folder,
    variables,
    loader: new FileLoader({ problems, budget, home, showPath, keepsVariables }),
  };
}

function* findFiles(
  { files, folder }: ProjectOptions,
  how: {
    readonly variables: Variables;
    readonly resolve: (path: string) => string;
    readonly problems: Problems;
  },
): Loading<readonly string[]> {
  const { variables, resolve, problems } = how;
  if (files.length > 0) return files.map(resolve);
  const separator = variables.lookup("COMPOSE_PATH_SEPARATOR") ?? ":";
  const named = split(variables.lookup("COMPOSE_FILE"), separator);
  if (named.length > 0) return named.map(resolve);
  const found = yield* discoverFiles(folder, problems);
  if (found.length === 0) {
    problems.refuse(undefined, {
      what: "there is no Compose file",
      why: `neither ${folder} nor a folder above it has a compose.yaml`,
      remedy: "name one with -f",
    });
  }
  return found;
}

function split(text: string | undefined, separator = ","): readonly string[] {
  return (text ?? "").split(separator).filter((part) => part.trim() !== "");
}

/** The name comes from the options, else from the variables, the files, or the folder. */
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
      const text = interpolate(value.text, variables.lookup);
      if (text.ok) inFiles = text.text;
      else problems.refuse(value.place, { what: "the name cannot be used", ...text });
    }
  }
  return toName(inFiles ?? "") || toName(lastPart(folder)) || "default";
}

/** Only what a project's name can have. */
function toName(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, "")
    .replace(/^[_-]+/, "");
}
