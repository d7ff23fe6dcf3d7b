// Reads where a database server keeps its data in its container.

import type { TaskSpec } from "@swarmkit/proto/types";
import { listMembers } from "../pods/members.ts";
import { programOf } from "../pods/writers.ts";
import { normalizeTarget } from "../policies/data-policies.ts";

/** Matches the settings of PostgreSQL, MariaDB and MySQL. */
export const dataSetting: RegExp =
  /(?:^|\s)(?:PGDATA=|-D\s*|data_directory=|--datadir[=\s])["']?(\/[^\s"']*)/g;
const redisSetting = /\s--dir\s["']?(\/[^\s"']*)/g;

/** Returns the directory that the main container's settings name, or "" if they leave it to the image. */
export function findStatedDirectory(task: TaskSpec, asRedis: boolean = isRedis(task)): string {
  const { args = [], command = [], dir = "", env = [] } = listMembers(task)[0].spec.container ?? {};
  const read = (pattern: RegExp): string | undefined =>
    [...["", ...env, ...command, ...args].join(" ").matchAll(pattern)].at(-1)?.[1];
  const path = read(dataSetting) ?? (asRedis ? (read(redisSetting) ?? dir) : "");
  return path && normalizeTarget(path);
}

/** Returns the directories of the SQL servers' official images. Since PostgreSQL 18, that is named after the major version. */
export function listDefaultDirectories(hints: readonly string[]): readonly string[] {
  const [version = "18"] = hints.flatMap(
    (path) => /^\/var\/lib\/postgresql\/(\d+)(\/|$)/.exec(path)?.[1] ?? [],
  );
  return ["/var/lib/mysql", "/var/lib/postgresql/data", `/var/lib/postgresql/${version}/docker`];
}

export function isRedis(task: TaskSpec): boolean {
  return /(^|\/)(redis|valkey)$/.test(programOf(task) ?? "");
}
