// Loads the Compose files given on the command line.
import type {
  FileAnswer,
  LoadedProject,
  Loading,
  Problems,
  ProjectOptions,
} from "@swarmkit/spec/compose";
import { decodeLeniently, notText } from "../../base/parse/decode-text.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import { reportProblems } from "../check/report-problems.ts";
import { type FileFlags, filesOf } from "./file-flags.ts";

export type Compose = typeof import("./compose.ts");

export type FileContext = Pick<CommandContext, "dir" | "environment" | "findFile" | "readInput">;

export interface StackFiles {
  readonly compose: Compose;
  readonly loaded: LoadedProject;
  /** Which of PWD and HOME the files mention. Paths that start with them differ between checkouts. */
  readonly pathVariables: ReadonlySet<string>;
}

type MoreOptions = Pick<ProjectOptions, "keepsVariables" | "stored">;

/** Reports every problem in the files, then throws CliError if they are unusable. */
export async function loadStackFiles(
  context: CommandContext,
  flags: FlagValues<FileFlags>,
  name: string | undefined,
  more: MoreOptions = {},
): Promise<StackFiles> {
  const { loaded, problems, ...rest } = await readStackFiles(context, flags, name, more);
  reportProblems(context, problems, { isStrict: flags.strict });
  // If loading failed, `reportProblems` has already thrown.
  if (loaded === undefined) throw new Error("no project was loaded, but no problem was reported");
  return { ...rest, loaded };
}

export async function readStackFiles(
  context: FileContext,
  flags: FlagValues<FileFlags>,
  name: string | undefined,
  more: MoreOptions,
): Promise<Omit<StackFiles, "loaded"> & { loaded: LoadedProject | undefined; problems: Problems }> {
  const compose = await import("./compose.ts");
  const problems = new compose.Problems();
  const options = { ...toProjectOptions(context, flags), name, ...more };
  const pathVariables = new Set<string>();
  const loaded = await carryOut(compose.loadProject(options, problems), async (path) => {
    const file = await readText(context, path);
    const names = file.ok ? file.text.match(/(?<=(?<!\$)\$\{?)(?:PWD|HOME)\b/g) : [];
    for (const variable of names ?? []) pathVariables.add(variable);
    return file;
  });
  return { compose, loaded, pathVariables, problems };
}

export function toProjectOptions(
  context: FileContext,
  flags: FlagValues<FileFlags>,
): ProjectOptions {
  return {
    files: filesOf(flags),
    folder: context.dir,
    projectFolder: flags.projectDirectory,
    envFiles: flags.envFile ?? [],
    profiles: flags.profile ?? [],
    environment: context.environment,
  };
}

export async function carryOut<T>(
  loading: Loading<T>,
  read: (path: string) => Promise<FileAnswer>,
): Promise<T> {
  let step = loading.next();
  while (step.done !== true) step = loading.next(await read(step.value));
  return step.value;
}

export async function readText(context: FileContext, path: string): Promise<FileAnswer> {
  const found =
    path === "-"
      ? { ok: true as const, bytes: await context.readInput("-", "compose") }
      : await context.findFile(path, "compose");
  if (!found.ok) return { ...found, isDirectory: found.entries !== undefined };
  const text = decodeLeniently(found.bytes);
  if (text !== undefined) return { ok: true, text };
  return { ok: false, isMissing: false, ...notText };
}
