// Checks every local path that a deployment reads against the directories that have been lent.

import { posix } from "node:path";
import type { BuildPaths } from "@swarmkit/spec/compose";
import { isWithin } from "@swarmkit/spec/directories";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findRoute, type LentPath, refuseLentPath } from "./lent-paths.ts";

export function guardFiles(context: CommandContext, lent: readonly LentPath[]): CommandContext {
  if (lent.length === 0) return context;
  const check = (path: string | undefined): Promise<void> => refuseLentPath(context, path, lent);
  const guarded: CommandContext = {
    ...context,
    findFile: (path, kind) => check(path).then(() => context.findFile(path, kind)),
    async openLocalFiles() {
      const files = await context.openLocalFiles();
      return {
        ...files,
        async listTree(root, filesMax) {
          await check(root);
          const tree = await files.listTree(root, filesMax);
          for (const { path } of tree.ok ? tree.files : []) await check(`${root}/${path}`);
          return tree;
        },
      };
    },
    async openLocalEngine() {
      const engine = await context.openLocalEngine();
      return {
        save: (name, signal) => engine.save(name, signal),
        async build(command, options) {
          const { contexts, dockerfile, files } = command.paths;
          for (const path of [...contexts, dockerfile, ...files]) await check(path);
          for (const path of contexts) await checkContext(guarded, command.paths, path, lent);
          return await engine.build(command, options);
        },
      };
    },
  };
  return guarded;
}

/** Docker copies a link as it is, but follows one that replaces a directory while it walks the context. */
async function checkContext(
  context: CommandContext,
  { contexts, dockerfile }: BuildPaths,
  path: string,
  lent: readonly LentPath[],
): Promise<void> {
  const { real } = await findRoute(context, path);
  // BuildKit prefers a Dockerfile's own list, and the legacy builder does not know it.
  const common = `${path}/.dockerignore`;
  const lists =
    dockerfile && path === contexts[0] ? [common, `${dockerfile}.dockerignore`] : [common];
  for (const loan of lent.filter((it) => isWithin(it.real, real))) {
    const inner = posix.relative(real, loan.real);
    for (const list of lists) {
      const found = await context.findFile(list, "compose");
      if (found.ok ? isIgnored(Buffer.from(found.bytes).toString(), inner) : list !== common)
        continue;
      throw new CliError("failed", {
        what: `cannot build from ${path}`,
        why: `it contains ${loan.source}, which has been lent to stack ${loan.stack}, whose containers can redirect the build to your own files with a symbolic link`,
        remedy: `add the line ${inner} at the end of ${list}`,
      });
    }
  }
}

/** Errs toward false: Docker still enters an ignored directory if a later exception may match something in it. */
function isIgnored(list: string, path: string): boolean {
  const names = path.split("/");
  const matches = (part: string, at: number): boolean => part === "*" || part === names[at];
  let result = false;
  for (const line of list.split("\n").map((it) => it.trim())) {
    const parts = posix.join("/", line.replace(/^!\s*/, "")).split("/").filter(Boolean);
    if (line.startsWith("!"))
      result &&= parts[0] !== undefined && parts[0] !== names[0] && !/[*?[\\]/.test(parts[0]);
    else if (parts[0] === "**") result ||= parts.length === 2 && names.includes(parts[1] ?? "");
    else result ||= parts.length > 0 && parts.length <= names.length && parts.every(matches);
  }
  return result;
}
