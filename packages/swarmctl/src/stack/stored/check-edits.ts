// Finds the problems of edited files, for the editor and before a plan.

import type { ProjectFiles, ProjectVariable } from "@swarmkit/proto/types";
import type { Problem, Problems, Stack } from "@swarmkit/spec/compose";
import type { CommandContext } from "../../operations/command/context.ts";
import { listRelativeMounts } from "../home/relative-mounts.ts";
import { readStackFiles } from "../load/load-files.ts";
import { unfoldStack } from "../plan/pod-parts.ts";
import { noDirectory } from "./edit-project.ts";
import { withoutBuildSecrets } from "./kept-parts.ts";
import { confineToFiles, nameIn, RecordedFiles, toFileFlags } from "./project-sources.ts";

/** A short file can use one large variable many times, and all users share the web server's memory. */
const dataLengthMax = 8 * 2 ** 20;

export interface CheckedEdits {
  /** With absolute paths. */
  readonly problems: readonly Problem[];
  /** Undefined if the files cannot be loaded. */
  readonly stack: Stack | undefined;
  /** The absolute paths of the files that the loader has asked for. */
  readonly paths: readonly string[];
}

export async function checkEdits(
  given: CommandContext,
  name: string,
  project: ProjectFiles,
  variables: readonly ProjectVariable[],
): Promise<CheckedEdits> {
  const recorded = new RecordedFiles(confineToFiles(given, project));
  const isPasted =
    project.directory === noDirectory.directory &&
    project.userDirectory === noDirectory.userDirectory;
  const options = { stored: { variables, isCheckout: false } };
  const read = await readStackFiles(recorded.context, toFileFlags(project), name, options);
  const { compose, problems } = read;
  const loaded = read.loaded && withoutBuildSecrets(read.loaded);
  // Converting invalid files would report the consequences of their errors.
  const isLoaded = loaded && problems.all.every((it) => it.kind !== "error" || it.variable);
  const stack = isLoaded
    ? compose.toStack(loaded, problems, { buildsAll: project.buildsAll })
    : undefined;
  if (loaded && stack && isPasted)
    for (const { place, written } of listRelativeMounts(
      recorded.context,
      { ...read, loaded },
      stack,
    ))
      problems.refuse(place, needsDirectory(`the mount of ${written}`, "use a named volume"));
  if (stack) checkParts(stack, project, problems);
  const all = problems.all.map((it) =>
    it.variable ? explainUnset(it, isPasted) : stack ? it : explainMarkers(it, project),
  );
  return { problems: all, stack, paths: recorded.composePaths };
}

function checkParts(stack: Stack, { images }: ProjectFiles, problems: Problems): void {
  for (const { build, key, name, place } of unfoldStack(stack).services)
    if (build !== undefined && !images.some(({ service }) => service === name))
      problems.refuse(place, needsDirectory(`services.${key}.build`, "name an image instead"));
  const dataLength = [...stack.secrets, ...stack.configs].reduce(
    (sum, { source }) => sum + (source.kind === "text" ? source.text.length : 0),
    0,
  );
  if (dataLength > dataLengthMax)
    problems.refuse(undefined, {
      what: "the secrets and configs are too large",
      why: `they exceed ${dataLengthMax / 2 ** 20} MiB, the limit for the page`,
      remedy: "deploy from the project's directory",
    });
}

function needsDirectory(what: string, instead: string): Omit<Problem, "kind" | "place"> {
  return {
    what: `${what} needs the project's directory`,
    why: "the page has only the Compose files and their variables",
    remedy: `${instead}, or deploy from that directory`,
  };
}

/** Files from a checkout may rely on an empty default. In a pasted one, it would turn `$HOME/data` into the host's `/data`. */
function explainUnset(problem: Problem, isPasted: boolean): Problem {
  if (!problem.isUnsetVariable) return { ...problem, remedy: "add it to the variables" };
  const remedy = `add it to the variables, or give it a default as in \${${problem.variable}:-…}`;
  if (!isPasted) return { ...problem, remedy };
  return { ...problem, kind: "error", why: "it has no default", remedy };
}

/** To the loader, the markers of a merge are only invalid YAML. */
function explainMarkers(problem: Problem, { directory, files }: ProjectFiles): Problem {
  const { kind, place } = problem;
  if (kind !== "error" || place === undefined) return problem;
  const file = files.find(({ path }) => [place.file, nameIn(directory, place.file)].includes(path));
  const lines = Buffer.from(file?.data ?? [])
    .toString()
    .split("\n");
  const at = lines.findIndex((line) => /^(?:<{7} |={7}\r?$|>{7} )/.test(line));
  if (at === -1) return problem;
  return {
    kind,
    place: { ...place, line: at + 1, column: 1 },
    what: "the file has a merge conflict",
    why: "you and somebody else have changed the same lines",
    remedy: "keep the lines that you want, and delete the lines with <<<<<<<, ======= and >>>>>>>",
  };
}
