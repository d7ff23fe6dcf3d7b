// Decides which of the files that a container has changed outside its mounts are worth keeping, and groups them.
import { isWithin, listParents } from "@swarmkit/spec/directories";

/** An entry of the engine's list. It has every parent directory of a changed file too. */
export interface FileChange {
  readonly Path: string;
  /** 0 is modified, 1 added and 2 deleted. */
  readonly Kind: number;
}

const [added, deleted] = [1, 2];

/** What programs write while they run, and create again. */
const noise: readonly RegExp[] = [
  /^\/(dev|proc|run|sys|var\/(lock|run|lib\/(apk|apt|dpkg|nginx|rpm)))(\/|$)/,
  /\/(\.?cache|\.npm|__pycache__|logs?|te?mp|\.mongodb)(\/|$)/,
  /(\.(lock|pid|pyc|sock)|\/\.[\w-]*(_history|hsts)|\/docker-init)$/,
];

const programsAndSettings = /^(\/usr(\/local)?)?\/(etc|lib|lib64|s?bin)(\/|$)/;
const settingsBytesMax = 2 ** 20;

/** Returns the changed files and empty directories, by the directory that a volume would have to take over. */
export function groupChanges(
  changes: readonly FileChange[],
  mounted: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const present = changes.filter(({ Kind }) => Kind !== deleted).map(({ Path }) => Path);
  const parents = new Set(changes.map(({ Path }) => parentOf(Path)));
  const created = new Set(changes.flatMap(({ Kind, Path }) => (Kind === added ? Path : [])));
  const leaves = present.filter(
    (path) => !parents.has(path) && !mounted.some((it) => isWithin(path, it)),
  );
  const rootOf = (path: string): string =>
    listParents(path).find((it) => created.has(it)) ?? parentOf(path);
  const roots = new Set(leaves.filter((path) => !isNoise(path)).map(rootOf));
  const outermostOf = (path: string): string | undefined =>
    listParents(path).find((it) => roots.has(it)) ?? (isNoise(path) ? undefined : "/");
  // Inside a directory with data, a log or a lock may belong to that data.
  const groups = Map.groupBy(leaves, outermostOf);
  return new Map([...groups].flatMap(([root, paths]) => (root ? [[root, paths] as const] : [])));
}

export function isNoise(path: string): boolean {
  return noise.some((it) => it.test(path));
}

export function looksLikeData(directory: string, bytes: number): boolean {
  return bytes > settingsBytesMax || !programsAndSettings.test(directory);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}
