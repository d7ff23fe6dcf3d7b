// Finds a project's Compose files when the user specifies none.
import { folderOf, joinPath } from "../source/paths.ts";
import type { Problems } from "../source/problems.ts";
import type { Loading } from "./files.ts";

const names = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"] as const;
const overrides = [
  "compose.override.yaml",
  "compose.override.yml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
] as const;

/** Searches the directory and its parents. Returns an empty list if no file is found. */
export function* discoverFiles(folder: string, problems: Problems): Loading<readonly string[]> {
  for (let place = folder; ; place = folderOf(place)) {
    const found = yield* findAll(place, names);
    const [first, second] = found;
    if (first !== undefined) {
      if (second !== undefined) {
        problems.warn(undefined, {
          what: `${second} is ignored`,
          why: `${first} takes precedence`,
          remedy: "pass both with -f to merge them",
        });
      }
      const [override] = yield* findAll(place, overrides);
      return override === undefined ? [first] : [first, override];
    }
    if (place === folderOf(place)) return [];
  }
}

function* findAll(folder: string, candidates: readonly string[]): Loading<readonly string[]> {
  const found: string[] = [];
  for (const name of candidates) {
    const path = joinPath(folder, name);
    const answer = yield path;
    if (answer.ok || !answer.isMissing) found.push(path);
  }
  return found;
}
