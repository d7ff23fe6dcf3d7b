// Looks a path up name by name. Unlike `realpath`, this also reveals a link that leads into a directory and out again.
import { cleanPath } from "../clean-path.ts";

/** Linux's limit for one path, beyond which the lookup fails anyway. */
const linksMax = 40;

export interface Route {
  /** The real paths of the directories in which the kernel looks up a name. */
  readonly directories: readonly string[];
  /** Need not exist. */
  readonly real: string;
}

/** Yields each path that may be a link, and takes its target, or undefined if it is not a link. */
export function* followPath(path: string): Generator<string, Route, string | undefined> {
  const directories = new Set<string>();
  const names = path.split("/");
  let real = "/";
  let linkCount = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    if (name === "" || name === ".") continue;
    directories.add(real);
    const next = cleanPath(`${real}/${name}`);
    const target = yield next;
    if (target === undefined || ++linkCount > linksMax) {
      real = next;
      continue;
    }
    names.unshift(...target.split("/"));
    if (target.startsWith("/")) real = "/";
  }
  return { directories: [...directories], real };
}
