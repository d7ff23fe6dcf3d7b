// Reads where a database server keeps its data in its container.

import type { TaskSpec } from "@swarmkit/proto/types";
import { listMembers } from "../pods/members.ts";
import { programOf } from "../pods/writers.ts";
import { normalizeTarget } from "../policies/data-policies.ts";
import { noRedisFiles, type RedisFiles } from "./redis-files.ts";

/** Matches the settings of PostgreSQL, MariaDB and MySQL. */
export const dataSetting: RegExp =
  /(?:^|\s)(?:PGDATA=|-D\s*|data_directory=|--datadir[=\s])["']?(\/[^\s"']*)/g;
const namedSetting = /\s(?:PGDATA=|data_directory=|--datadir[=\s])["']?(\/[^\s"']*)/g;
const redisSetting = /\s--dir\s["']?(\/[^\s"']*)/g;

const redisFileSetting =
  /[\s=]["']?--(appendonly|dbfilename|appendfilename|appenddirname)\s+["']?([^\s"']+)/g;

/**
 * Returns the directory that the main container's settings name, or "" if they leave it to the image. An image that
 * replaces a server has its settings, whatever its name, so `other` is the version with which the task is compared.
 */
export function findStatedDirectory(
  task: TaskSpec,
  other: TaskSpec = task,
  { settings }: RedisFiles = noRedisFiles,
): string {
  const { dir = "" } = listMembers(task)[0].spec.container ?? {};
  const read = (pattern: RegExp): string | undefined =>
    [...joinSettings(task).matchAll(pattern)].at(-1)?.[1];
  const ofRedis = [task, other].some(isRedis) && (read(redisSetting) ?? settings.get("dir") ?? dir);
  const path =
    read([task, other].some(mayBePostgres) ? dataSetting : namedSetting) ?? (ofRedis || "");
  return path && normalizeTarget(path);
}

/** Returns the flags that select the files from which Redis loads its keys, with their defaults. It ignores all other files. */
export function listRedisFileFlags(
  task: TaskSpec,
  { settings }: RedisFiles = noRedisFiles,
): readonly string[] {
  const matches = [...joinSettings(task).matchAll(redisFileSetting)];
  const read = (name: string): string | undefined =>
    matches.findLast((it) => it[1] === name)?.[2] ?? settings.get(name);
  const flag = (name: string, fallback: string): string => `--${name} ${read(name) ?? fallback}`;
  if (read("appendonly")?.toLowerCase() !== "yes")
    return ["--appendonly no", flag("dbfilename", "dump.rdb")];
  const names = [flag("appenddirname", "appendonlydir"), flag("appendfilename", "appendonly.aof")];
  return ["--appendonly yes", ...names];
}

function joinSettings(task: TaskSpec): string {
  const { args = [], command = [], env = [] } = listMembers(task)[0].spec.container ?? {};
  // A shell's command can take a setting from a variable.
  const expand = (word: string): string =>
    word.replace(/\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g, (whole, bare, braced, fallback) => {
      const prefix = `${bare ?? braced}=`;
      return (
        env.findLast((it) => it.startsWith(prefix))?.slice(prefix.length) || (fallback ?? whole)
      );
    });
  return ["", ...env, ...[...command, ...args].map(expand)].join(" ");
}

/** Returns the directories of the SQL servers' official images. Since PostgreSQL 18, that is named after the major version. */
export function listDefaultDirectories(hints: readonly string[]): readonly string[] {
  const [version = "18"] = hints.flatMap(
    (path) => /^\/var\/lib\/postgresql\/(\d+)(\/|$)/.exec(path)?.[1] ?? [],
  );
  return ["/var/lib/mysql", "/var/lib/postgresql/data", `/var/lib/postgresql/${version}/docker`];
}

/** Other programs have a `-D` of their own. A command that begins with an option, or a script, goes to the image's server. */
function mayBePostgres(task: TaskSpec): boolean {
  const {
    args = [],
    command = [],
    env = [],
    image = "",
    mounts = [],
  } = listMembers(task)[0].spec.container ?? {};
  const line = [...command, ...args].join(" ");
  if (/(^|[\s/;&"'])(postgres|postmaster|pg_\w+|initdb)\s/.test(line)) return true;
  if (/postg|pgvector|timescale/.test(image)) return true;
  const hasTraits =
    env.some((it) => it.startsWith("POSTGRES_")) ||
    mounts.some(({ target }) => /postgres|pgdata|pgsql/.test(target));
  return hasTraits && /^(-|\S+\.sh\s)/.test(line);
}

/** An image that is derived from the official one shows by its command. */
export function isRedis(task: TaskSpec): boolean {
  const { args = [], command = [] } = listMembers(task)[0].spec.container ?? {};
  const server = /(^|-c |exec |[;&] *)(\S*\/)?(redis|valkey)-server( |$)|(^| )--appendonly /;
  return (
    /(^|\/)(redis|valkey)$/.test(programOf(task) ?? "") ||
    server.test([...command, ...args].join(" "))
  );
}

/** Whether the task is a Redis that writes its keys only now and then, so that its mount can lack them for up to an hour. */
export function savesSnapshots(task: TaskSpec): boolean {
  if (!isRedis(task) || listRedisFileFlags(task)[0] === "--appendonly yes") return false;
  // An empty argument leaves a gap.
  return !/\s--save(\s""|\s''|\s\s|\s$|\s--)/.test(joinSettings(task));
}
