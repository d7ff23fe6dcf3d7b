// Lists and reads the repository's files for the tidy tests. Includes handwritten and committed generated files, but
// not dependencies or build output.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A file's path relative to the repository root, and its contents. */
export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

const passedOver: ReadonlySet<string> = new Set([
  ".git",
  ".tmp",
  ".toolchain",
  "dist",
  "node_modules",
]);

/** Returns the sorted paths of all files under `directory`. */
export function listFiles(directory = "."): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => !passedOver.has(name))
    .flatMap((entry) => {
      const path = join(directory, entry.name);
      return entry.isDirectory() ? listFiles(path) : [path];
    })
    .sort();
}

/** Reads the files whose paths match the pattern. */
export function readFiles(pattern: RegExp): readonly SourceFile[] {
  return listFiles()
    .filter((path) => pattern.test(path))
    .map((path) => ({ path, text: readFileSync(path, "utf8") }));
}

export function readText(path: string): string {
  return readFileSync(path, "utf8");
}

/** Replaces comments and string literals with spaces, preserving line numbers. */
export function stripCommentsAndStrings(source: string): string {
  const pattern =
    /\/\*[\s\S]*?\*\/|\/\/[^\n]*|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/g;
  return source.replace(pattern, (found) => found.replace(/[^\n]/g, " "));
}

/** Reports each matching line as `path:line: message`. */
export function findLines(
  { path, text }: SourceFile,
  pattern: RegExp,
  message: string,
): readonly string[] {
  return text
    .split("\n")
    .flatMap((line, index) => (pattern.test(line) ? `${path}:${index + 1}: ${message}` : []));
}
