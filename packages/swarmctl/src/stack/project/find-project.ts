// Finds the Compose project that a command stands in, as `docker compose` does. Only its name is needed, so a checkout
// that lacks the project's variables works too.

import { accept, refuse } from "@swarmkit/spec/parse";
import { usageError } from "../../base/errors.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { reportProblems } from "../check/report-problems.ts";
import { type FileFlags, fileFlags } from "../load/file-flags.ts";
import { carryOut, type FileContext, readText, toProjectOptions } from "../load/load-files.ts";

export interface ProjectFlags
  extends Pick<FileFlags, "envFile" | "file" | "profile" | "projectDirectory"> {
  readonly projectName: string;
}

const group = "Project options:";

export const projectFlags: FlagRecords<ProjectFlags> = {
  projectName: {
    kind: "value",
    short: "p",
    group,
    placeholder: "name",
    summary: "name of the stack (default: that of the Compose project in this directory)",
    parse: (text) => (text === "" ? refuse("it is empty", "give a stack's name") : accept(text)),
  },
  file: { ...fileFlags.file, group },
  envFile: { ...fileFlags.envFile, group },
  profile: { ...fileFlags.profile, group },
  projectDirectory: { ...fileFlags.projectDirectory, group },
};

export interface Project {
  readonly stack: string;
  /** Converts a service's key in the Compose files to its name in the swarm. */
  toName(key: string): string;
}

/** Undefined outside a project. Throws CliError if the files leave its name in doubt. */
export async function findProject(
  context: FileContext,
  flags: FlagValues<ProjectFlags> = {},
): Promise<Project | undefined> {
  const compose = await import("../load/compose.ts");
  const problems = new compose.Problems();
  const stack =
    flags.projectName ??
    (await carryOut(compose.findProjectName(toProjectOptions(context, flags), problems), (path) =>
      readText(context, path),
    ));
  if (stack === undefined) return undefined;
  // Warnings about the files are for those who deploy them.
  reportProblems({ report: () => undefined }, problems);
  return { stack, toName: (key) => compose.toServiceName(stack, key) };
}

/** Returns the name that the user has given, or else that of the project in the working directory. */
export async function chooseStack(
  context: FileContext,
  given: string | undefined,
): Promise<string> {
  const stack = given ?? (await findProject(context))?.stack;
  if (stack !== undefined) return stack;
  throw usageError(
    "missing required argument 'stack'",
    describeNoProject(context),
    "name the stack, which 'swarmctl stack ls' lists, or run the command in its project's directory",
  );
}

export function describeNoProject({ dir }: FileContext): string {
  return `there is no Compose file in ${dir} or any parent directory`;
}

/** Lists the services of all profiles. Undefined outside a project, and empty if its files are too broken to tell. */
export async function listServiceKeys(
  context: FileContext,
): Promise<readonly string[] | undefined> {
  const services = await loadServices(context, {});
  return services && [...services.keys()];
}

/** Returns the first profile that enables the service, if the files give it any. */
export async function findProfile(
  context: FileContext,
  flags: FlagValues<ProjectFlags>,
  key: string,
): Promise<string | undefined> {
  return (await loadServices(context, flags))?.get(key)?.profiles?.[0];
}

async function loadServices(context: FileContext, flags: FlagValues<ProjectFlags>) {
  const compose = await import("../load/compose.ts");
  const options = toProjectOptions(context, { ...flags, profile: ["*"] });
  const loaded = await carryOut(compose.loadProject(options, new compose.Problems()), (path) =>
    readText(context, path),
  );
  return loaded?.project.services;
}
