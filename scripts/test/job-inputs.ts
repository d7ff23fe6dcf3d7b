// Finds what a job depends on, from the text of its test file.
import { dirname, join } from "node:path";
import { readIfThere } from "../lib/base/read-if-there.ts";
import type { Job } from "./jobs.ts";

export const testLibrary: RegExp =
  /^(scripts\/(lib|debian-hosts)|test\/(lib|integration\/networks))\//;

/**
 * Nothing imports a leaf, so its change affects only the jobs that read it: the documents, the test files and their
 * durations. The READMEs of packages are part of a release, so they count as code.
 */
export function isLeaf(path: string): boolean {
  return /^docs\/|^[^/]+\.md$|^test\/.*\.md$|\.test\.tsx?$|^test\/durations\.json$/.test(path);
}

/** A test reads its own file, and the documents whose paths it or its libraries quote. A job without a file may read any. */
export function readsLeaf({ file }: Job): (path: string) => boolean {
  if (file === undefined) return () => true;
  const text = [...listImports(file)].map(readIfThere).join("\n");
  const quoted = text.match(/(?<=["`](?:\.\.\/)*)(?:docs\b[\w./-]*|[A-Z]+\.md)/g) ?? [];
  return (path) => path === file || quoted.some((prefix) => path.startsWith(prefix));
}

/** A file, and the files of the test libraries that it imports, directly or not. */
export function listImports(file: string): ReadonlySet<string> {
  const found = new Set([file]);
  for (const path of found) {
    for (const [, target = ""] of readIfThere(path).matchAll(/ from "(\.[^"]+)";$/gm)) {
      const imported = join(dirname(path), target);
      if (testLibrary.test(imported)) found.add(imported);
    }
  }
  return found;
}
