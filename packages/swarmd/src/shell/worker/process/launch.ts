// Resolves a task's spec on this host: the command, working directory, user and limits.
import { statSync } from "node:fs";
import type { ContainerSpec, Task } from "@swarmkit/proto/types";
import { ExecutorError } from "../executor/port.ts";
import { type Environment, searchPathDefault, toEnvironment } from "./environment.ts";
import { findExecutable } from "./find-executable.ts";
import { findOwnHome, findTaskUser, type TaskUser } from "./task-user.ts";
import { commandOf } from "./unsupported.ts";

export interface Launch {
  readonly command: readonly string[];
  /** Working directory. */
  readonly directory: string;
  readonly environment: Environment;
  /** Undefined to run as swarmd's user. */
  readonly user: TaskUser | undefined;
  /** Shell commands that run with swarmd's privileges, in the process that then executes the command. */
  readonly preparations: readonly string[];
  /** A command prefix that sets limits, drops privileges and runs its remaining arguments. */
  readonly wrapper: readonly string[];
}

/**
 * Plans the launch of a task. `workDirectory` is the default working directory. Throws an `ExecutorError` if the host
 * lacks something that the task needs.
 */
export async function planLaunch(task: Task, workDirectory: string): Promise<Launch> {
  const { container } = task.spec;
  if (container === undefined) throw new Error(`task ${task.id} has no command`);
  const { dir, user: name, groups } = container;
  if (dir !== "" && statSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw refuse(`working directory not found on this node: ${dir}`);
  }
  const isOther = name !== "" || groups.length > 0;
  const user = isOther ? await findTaskUser(name, groups) : undefined;
  const environment = toEnvironment(task, user === undefined ? findOwnHome() : user.home);
  const command = commandOf(container);
  const directory = dir || workDirectory;
  const [program = ""] = command;
  if (findExecutable(program, { searchPath: environment["PATH"] ?? "", directory }) === undefined) {
    throw refuse(`command not found on this node: ${program}`);
  }
  return {
    command,
    directory,
    environment,
    user,
    preparations: [toOomScore(container)],
    wrapper: [...toLimits(container), ...toRights(container, user)],
  };
}

/** Resets the OOM score by default, so that tasks do not inherit swarmd's OOM protection. */
function toOomScore({ oomScoreAdj }: ContainerSpec): string {
  if (oomScoreAdj < 0 && process.getuid?.() !== 0) {
    throw refuse("swarmd must run as root to set a negative OOM score adjustment");
  }
  const line = `echo ${oomScoreAdj} >/proc/self/oom_score_adj`;
  return oomScoreAdj === 0 ? `{ ${line}; } 2>/dev/null` : `${line} || exit 125`;
}

/** Limits are set before privileges are dropped, because only root can raise them. */
function toLimits({ ulimits }: ContainerSpec): readonly string[] {
  if (ulimits.length === 0) return [];
  const limits = ulimits.map(
    ({ name, soft, hard }) => `--${name}=${toLimit(soft)}:${toLimit(hard)}`,
  );
  return [findTool("prlimit"), ...limits];
}

function toLimit(value: number): string {
  return value === -1 ? "unlimited" : String(value);
}

function toRights({ privileges }: ContainerSpec, user: TaskUser | undefined): readonly string[] {
  const flags: string[] = [];
  if (user !== undefined) {
    const { uid, gid, groups } = user;
    flags.push(`--reuid=${uid}`, `--regid=${gid}`);
    flags.push(groups.length === 0 ? "--clear-groups" : `--groups=${groups.join(",")}`);
  }
  if (privileges?.noNewPrivileges) flags.push("--no-new-privs");
  return flags.length === 0 ? [] : [findTool("setpriv"), ...flags];
}

function findTool(name: string): string {
  const path = findExecutable(name, { searchPath: searchPathDefault, directory: "/" });
  if (path === undefined)
    throw refuse(`the task's settings require ${name} on this node: install util-linux`);
  return path;
}

function refuse(message: string): ExecutorError {
  return new ExecutorError("rejected", message);
}
