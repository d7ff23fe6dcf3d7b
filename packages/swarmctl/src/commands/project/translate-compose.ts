// The commands of Compose that swarmctl lacks, or has for another purpose. `up` and `down` act on hosts, so they do not
// run if the line is meant for a project.

import { formatShellLine } from "@swarmkit/spec/parse";
import { type CliError, usageError } from "../../base/errors.ts";
import { withoutFlags } from "../../base/parse/switches.ts";
import type { FileContext } from "../../stack/load/load-files.ts";
import { findProject, listServiceKeys } from "../../stack/project/find-project.ts";
import type { ComposeLine, HabitContext } from "./compose-habits.ts";

/** The flags of Compose's commands that `up` and `down` do not have here. */
const valuedFlags: readonly string[] = [
  ...["--pull", "--scale", "--rmi", "-t", "--wait-timeout", "--exit-code-from", "--attach"],
  ...["--no-attach", "--build-arg", "--policy", "-f", "--file", "-p", "--project-name"],
  ...["--env-file", "--profile"],
];
const switches: readonly string[] = [
  ...["-d", "--detach", "--build", "--no-build", "--wait", "--remove-orphans", "--no-deps"],
  ...["--force-recreate", "--no-recreate", "--no-start", "-w", "--watch", "-v", "--volumes", "-V"],
  ...["--renew-anon-volumes", "--abort-on-container-exit", "--quiet-pull"],
];
/** The flags of `up` and `down` that both programs have. */
const sharedFlags: readonly string[] = ["--dry-run", "-y", "--yes"];

interface Habit extends ComposeLine {
  readonly flags: readonly string[];
  readonly services: readonly string[];
}

/** Returns the words to run instead, or undefined to run the line as it is. Throws CliError that names the right command. */
export async function translateCommand(
  line: ComposeLine,
  context: HabitContext,
): Promise<readonly string[] | undefined> {
  const { known } = line;
  const valued = new Set([...known.valued, ...valuedFlags]);
  const habit = {
    ...line,
    globals: [...line.globals, ...(line.verb === "config" ? [] : listSwarmFlags(line))],
    flags: line.rest.flatMap((word) => (word.startsWith("-") ? word.replace(/=.*/s, "") : [])),
    services: withoutFlags(line.rest, { ...known, valued }),
  };
  if (line.verb === "config") return await translateConfig(habit, context);
  if (line.verb !== "up" && line.verb !== "down") throw explainMissing(habit);
  if (!(await isForProject(habit, context))) return undefined;
  const [name] = habit.services;
  const hosts = name ? `swarmctl ${line.verb} ssh://${name}` : `swarmctl ${line.verb} HOST`;
  const advice = line.verb === "up" ? adviseUp(habit) : await adviseDown(habit, context);
  throw usageError(
    "nothing was changed",
    `'swarmctl ${line.verb}' ${line.verb === "up" ? "sets up" : "removes"} hosts, not Compose projects`,
    `${advice}; for a host, use '${hosts}'`,
  );
}

async function isForProject(habit: Habit, context: HabitContext): Promise<boolean> {
  const { flags, known, project, services, verb } = habit;
  const own = flags.filter((it) => !known.valued.has(it) && !known.switches.has(it));
  if (project.length > 0) return true;
  const isComposes = (flag: string): boolean =>
    valuedFlags.includes(flag) || switches.includes(flag);
  if (own.some((flag) => !isComposes(flag) && !sharedFlags.includes(flag))) return false;
  if (own.some(isComposes)) return true;
  // No service's name has these characters.
  if (services.some((word) => /[@:]/.test(word))) return false;
  const keys = await listServiceKeys(context);
  if (keys === undefined) return false;
  if (services.length === 0) return true;
  // A file that cannot be read may have any service.
  const name = services.find((it) => keys.length === 0 || keys.includes(it));
  // Scripts rely on a name meaning a host, so only a person is asked.
  const isScripted = flags.includes("-y") || flags.includes("--yes");
  if (name === undefined || context.confirm === undefined || isScripted) return false;
  const question = `'swarmctl ${verb}' acts on hosts, not on this project's services. Is ${name} a host?`;
  return !(await context.confirm(question));
}

/** Outside a project, a bare `swarmctl config` lists the commands for configs. */
async function translateConfig(
  { flags, globals, project, rest }: Habit,
  context: FileContext,
): Promise<readonly string[] | undefined> {
  if (project.length + flags.length === 0 && !(await listServiceKeys(context))) return undefined;
  return [...globals, "stack", "config", ...project.flat(), ...rest];
}

function explainMissing(habit: Habit): CliError {
  const { services, verb } = habit;
  const deploy = (...flags: readonly string[]): string =>
    quote(habit, "deploy", ...flags, ...services);
  const remedies: Readonly<Record<string, string>> = {
    build: `run ${deploy("--build")} to build and deploy, or add --dry-run to only build`,
    pull: `run ${deploy("--pull", "always")} to deploy the newest images, which the nodes pull`,
    watch: `run ${deploy()} after a change; to develop on this machine, keep using 'docker compose watch'`,
  };
  return usageError(
    `unknown command '${verb}'`,
    "'swarmctl' has no such command",
    remedies[verb] ?? "",
  );
}

function adviseUp(habit: Habit): string {
  const { flags, services } = habit;
  const passed = [
    ...flags.filter((it) => ["--build", "--no-build", "--dry-run", "--no-deps"].includes(it)),
    ...(services.length === 0 ? flags.filter((it) => it === "--remove-orphans") : []),
    ...listValues(habit, "--pull").flatMap((value) => ["--pull", value]),
  ];
  const counts = listValues(habit, "--scale");
  const isAttached = !flags.some((it) => ["-d", "--detach", "--wait", "--dry-run"].includes(it));
  const lines = [
    quote(habit, "deploy", ...passed, ...services),
    ...(flags.includes("--force-recreate") ? [quote(habit, "restart", ...services)] : []),
    ...(counts.length > 0
      ? [quote({ ...habit, project: [], rest: [] }, "service", "scale", ...counts)]
      : []),
    ...(isAttached ? [quote(habit, "logs", "-f", ...services)] : []),
  ];
  return `run ${lines.join(", then ")}`;
}

async function adviseDown(habit: Habit, context: FileContext): Promise<string> {
  const { flags, services } = habit;
  const stop = quote(habit, "stop", ...services);
  if (services.length > 0) return `run ${stop}`;
  const pairs = listProjectFlags(habit);
  const given = (flag: string): string[] =>
    pairs.flatMap(([it, value]) => (it === flag ? value : []));
  const project = await findProject(context, {
    projectName: given("--project-name").at(-1),
    file: given("--file"),
    envFile: given("--env-file"),
    projectDirectory: given("--project-directory").at(-1),
  });
  const bare = { ...habit, project: [], rest: [] };
  const removal = quote(bare, "stack", "rm", project?.stack ?? "STACK");
  const volumes = flags.some((it) => it === "-v" || it === "--volumes")
    ? `, and then ${quote(bare, "volume", "rm", "NAME")} for each volume`
    : "";
  return `run ${stop} to stop the project, or ${removal} to remove all but its volumes${volumes}`;
}

/** The advice must act on the same project and swarm, wherever the user has put the flags that select them. */
function quote(habit: Habit, verb: string, ...words: readonly string[]): string {
  // After `logs`, -f means --follow.
  const spell = (flag: string): string => (verb === "logs" ? flag : (shortFlags[flag] ?? flag));
  const pairs = listProjectFlags(habit).flatMap(([flag, value]) => [spell(flag), value]);
  return `'${formatShellLine(["swarmctl", ...habit.globals, verb, ...pairs, ...words])}'`;
}

const shortFlags: Readonly<Record<string, string>> = { "--file": "-f", "--project-name": "-p" };

function listSwarmFlags(line: ComposeLine): readonly string[] {
  return [["--context"], ["--host", "-H"], ["--socket", "-s"]].flatMap(([flag = "", short]) =>
    listValues(line, flag, short).flatMap((value) => [flag, value]),
  );
}

function listProjectFlags(habit: Habit): ComposeLine["project"] {
  const late = ["--file", "--project-name", "--env-file", "--profile"].flatMap((flag) =>
    listValues(habit, flag, shortFlags[flag]).map((value) => [flag, value] as const),
  );
  return [...habit.project, ...late];
}

function listValues({ rest }: ComposeLine, flag: string, short = flag): readonly string[] {
  return rest.flatMap((word, index) => {
    if (word.startsWith(`${flag}=`)) return word.slice(flag.length + 1);
    return word === flag || word === short ? (rest[index + 1] ?? []) : [];
  });
}
