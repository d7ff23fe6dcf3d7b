// Finds the mounts that hold the data of a dump. They get no archive, and start empty when the dump is loaded.

import type { ContainerSpec, Mount, Service } from "@swarmkit/proto/types";
import { findPreset, isExcluded, toContainerPath } from "@swarmkit/spec/backups";
import {
  type Binding,
  dataSetting,
  isSupportPath,
  listDefaultDirectories,
} from "@swarmkit/spec/data-model";
import { isWithin } from "@swarmkit/spec/directories";
import { listMembers } from "@swarmkit/spec/pods";

/** A server's logs of changes belong to its data, wherever they are. */
const journalSetting =
  /(?:^|[\s=])(?:POSTGRES_INITDB_WALDIR=|--waldir[=\s]|--innodb[-_]\w[\w-]*(?:dir|directory)[=\s])["']?(\/[^\s"']*)/g;
/** The home directories of the servers' users, in which shells and clients keep their histories. */
const homes = ["/var/lib/mysql", "/var/lib/postgresql"];
/**
 * Only the image knows its major version, and Debian's packages name the directory `main`. These patterns leave out each
 * cluster's PG_VERSION, which shows whether pg_upgrade has left a second one.
 */
const clusterPatterns = ["data", "[0-9]*/docker", "[0-9]*/main"].map((it) => `${it}/[!P]*`);

/** Returns those of `data` that hold the data directory of PostgreSQL, MariaDB or MySQL. */
export function listServerData(service: Service, data: readonly Binding[]): readonly Binding[] {
  const sources = Object.values(listServerSources(service)).flat();
  return data.filter(({ source }) => sources.includes(source));
}

/** Whether the default data directories lie in several mounts, of which the server uses only one. */
export function hasUnclearServer(service: Service): boolean {
  return new Set(listServerSources(service).guessed).size > 1;
}

/**
 * Returns patterns for the server's files in a volume or path, relative to its root. Returns nothing if the server has all of
 * it, or is unknown.
 */
export function listServerPatterns(service: Service, source: string): readonly string[] {
  const { guessed, stated } = locateServer(service);
  const toPattern = (path: string): string | readonly string[] => {
    const { source: found, target = "", volumeOptions } = findMount(service, path) ?? {};
    const below = `/${volumeOptions?.subpath ?? ""}/${path.slice(toContainerPath(target).length)}`;
    return found === source ? escapePattern(toContainerPath(below).slice(1)) : [];
  };
  const directories = [...stated, ...guessed].flatMap(toPattern);
  if (directories.length === 0 || directories.includes("")) return [];
  const dotfiles = homes.flatMap(toPattern).map((it) => (it === "" ? ".*" : `${it}/.*`));
  // The preset's dump has their tables, and loads them into the default tablespace.
  const tablespaces = findPreset(service.spec) === "postgres" ? ["*PG_[0-9]*_20[0-9]*/*"] : [];
  const isHome = guessed.length > 0 && toPattern("/var/lib/postgresql") === "";
  const own = isHome ? [...stated.flatMap(toPattern), ...clusterPatterns] : directories;
  return [...own, ...dotfiles, ...tablespaces];
}

/** Returns the clusters among the files that the patterns have left. */
export function listClusters(
  patterns: readonly string[],
  files: readonly string[],
): readonly string[] {
  if (!clusterPatterns.every((it) => patterns.includes(it))) return [];
  return files.flatMap((it) => /^(data|\d[^/]*\/(?:docker|main))\/PG_VERSION$/.exec(it)?.[1] ?? []);
}

export function escapePattern(path: string): string {
  return path.replace(/[*?[\\]/g, "\\$&");
}

function listServerSources(service: Service): Record<"stated" | "guessed", readonly string[]> {
  const { guessed, stated } = locateServer(service);
  const toSource = (it: string): string | readonly string[] => findMount(service, it)?.source ?? [];
  return { stated: stated.flatMap(toSource), guessed: guessed.flatMap(toSource) };
}

/** Returns the innermost mount that has the directory. */
function findMount(service: Service, directory: string): Mount | undefined {
  return findMain(service)
    ?.mounts.filter(({ target }) => isWithin(directory, toContainerPath(target)))
    .toSorted((left, right) => right.target.length - left.target.length)[0];
}

/** Returns the server's directories. Without a setting, it guesses those of the official images. */
function locateServer(service: Service): Record<"stated" | "guessed", readonly string[]> {
  const { args = [], command = [], env = [], mounts = [] } = findMain(service) ?? {};
  const settings = [...env, ...command, ...args].join(" ");
  const read = (pattern: RegExp): readonly string[] =>
    [...settings.matchAll(pattern)].map(([, path = ""]) => toContainerPath(path));
  const stated = read(dataSetting);
  const targets = mounts.map(({ target }) => target);
  return {
    stated: [...stated, ...read(journalSetting)],
    guessed: stated.length > 0 ? [] : listDefaultDirectories(targets),
  };
}

/** Returns those of `data` in which an unknown program may keep what it dumps. */
export function listPossibleData(service: Service, data: readonly Binding[]): readonly Binding[] {
  return data.filter(
    ({ directory, source, targets }) =>
      isWrittenByMain(service, source) &&
      !directory?.isFile &&
      !targets.every((it) => isSupportPath(toContainerPath(it))),
  );
}

/** Returns nothing if several mounts may hold the data, even an excluded one. Each then gets an archive, and a restore finds out. */
export function listDumped(service: Service, data: readonly Binding[]): readonly Binding[] {
  const known = listServerData(service, data);
  if (known.length > 0) return known;
  const possible = listPossibleData(service, data);
  const hasExcluded = findMain(service)?.mounts.some((it) => isExcluded(service.spec, it.target));
  return possible.length === 1 && !hasExcluded ? possible : [];
}

/** A dump is taken from the main container, and is loaded without the sidecars. */
export function isWrittenByMain(service: Service, source: string): boolean {
  return (findMain(service)?.mounts ?? []).some((it) => it.source === source && !it.readonly);
}

function findMain({ spec }: Service): ContainerSpec | undefined {
  return listMembers(spec.task)[0].spec.container;
}
