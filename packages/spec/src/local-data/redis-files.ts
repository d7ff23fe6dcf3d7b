// Reads the settings that locate Redis's data from the configs and secrets that its command names.

import type { ContainerSpec } from "@swarmkit/proto/types";
import { type FileReference, listTaskFiles, resolvePath } from "../pods/file-targets.ts";
import { isWithin } from "./directories.ts";

/** Returns undefined if the content is not known. */
export type ReadFile = (file: FileReference) => Uint8Array | undefined;

export interface RedisFiles {
  /** The last value of each directive. `dir` is absolute. */
  readonly settings: ReadonlyMap<string, string>;
  /** The paths of the files whose content is not known, such as those in a mount. */
  readonly unread: readonly string[];
}

export const noRedisFiles: RedisFiles = { settings: new Map(), unread: [] };

/** The working directory of the official image. */
export const redisDirectory = "/data";

/** Redis has no comments after a value, and ignores the case of a directive. */
const directive =
  /^["']?(dir|appendonly|dbfilename|appendfilename|appenddirname|include)["']?\s+(\S.*)$/i;

/** Files are read in the order in which the command names them, even if a script copies them first. */
export function readRedisFiles(container: ContainerSpec, read: ReadFile): RedisFiles {
  const { args, command, dir, env, mounts } = container;
  const pending = new Set(listTaskFiles(container).toSorted((a, b) => (a.path < b.path ? -1 : 1)));
  const paths = Array.from(pending, ({ path }) => path);
  const [settings, unread] = [new Map<string, string>(), new Set<string>()];
  const resolve = (name: string): string =>
    resolvePath(settings.get("dir") ?? (dir || redisDirectory), name);
  const load = (pattern: string, isCertain: boolean): void => {
    const isMounted = mounts.some(({ target }) => isWithin(pattern, resolvePath("", target)));
    if (isCertain && isMounted && !paths.includes(pattern)) unread.add(pattern);
    for (const file of pending) {
      if (!matches(pattern, file.path)) continue;
      // Ends a cycle of includes.
      pending.delete(file);
      const data = read(file);
      if (data === undefined) unread.add(file.path);
      for (const [name, value] of data ? listDirectives(data) : []) {
        if (name === "include") load(resolve(value), true);
        else settings.set(name, name === "dir" ? resolve(value) : value);
      }
    }
  };
  const words = [...env, ...command, ...args].flatMap((it) => it.split(/[\s"'=;&|()<>]+/));
  for (const path of words.filter((it) => it !== "" && !it.includes("*")).map(resolve))
    load(path, path.endsWith(".conf"));
  return { settings, unread: [...unread] };
}

/** Supports one `*`, as in `conf.d/*.conf`. */
function matches(pattern: string, path: string): boolean {
  const [head = "", tail] = pattern.split("*");
  if (tail === undefined) return pattern === path;
  const middle = path.slice(head.length, path.length - tail.length);
  return head + middle + tail === path && !middle.includes("/");
}

function listDirectives(data: Uint8Array): readonly (readonly [name: string, value: string])[] {
  return listLines(data).map((line) => {
    const [, name = "", value = ""] = directive.exec(line) ?? [];
    return [name.toLowerCase(), unquote(value)];
  });
}

function listLines(data: Uint8Array): readonly string[] {
  let text = "";
  for (const byte of data) text += String.fromCharCode(byte);
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => directive.test(line));
}

function unquote(value: string): string {
  if (/^'.*'$/.test(value)) return value.slice(1, -1).replaceAll("\\'", "'");
  if (!/^".*"$/.test(value)) return value;
  return value
    .slice(1, -1)
    .replace(/\\x([\da-fA-F]{2})|\\(.)/g, (_, hex: string | undefined, plain: string) =>
      hex ? String.fromCharCode(Number.parseInt(hex, 16)) : plain,
    );
}

/** Returns all that a dry run needs of a file. The comment keeps it longer than the one byte that earlier clients send. */
export function selectRedisLines(data: Uint8Array): Uint8Array {
  if (data.length === 0) return data;
  return Uint8Array.from(["#", ...listLines(data), ""].join("\n"), (it) => it.charCodeAt(0));
}
