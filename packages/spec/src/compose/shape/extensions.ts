// The `x-` keys that a deployment reads. All others are ignored, so a misspelled or misplaced one would silently do nothing.
import type { ProblemText } from "../source/problems.ts";

const extensions = [
  { name: "x-pre_deploy", pattern: /^x[-_]pre[-_]?deploy$/i, home: "directly under the service" },
  {
    name: "x-upload-binds",
    pattern: /^x[-_]upload[-_]?binds?$/i,
    home: "to the top level, or directly under the service",
  },
] as const;

/** Returns the name of the extension that the key is or resembles. */
export function findExtensionName(key: string): string | undefined {
  return extensions.find(({ pattern }) => pattern.test(key))?.name;
}

/** Checks a key that is not one of the `fields` of the mapping at `path`. */
export function findExtensionProblem(
  key: string,
  path: string,
  fields: object,
): ProblemText | undefined {
  const extension = extensions.find(({ pattern }) => pattern.test(key));
  if (extension === undefined) return undefined;
  const { home, name } = extension;
  const what = `${path === "" ? "" : `${path}.`}${key} cannot be used`;
  if (Object.hasOwn(fields, name))
    return { what, why: "it is not a known key", remedy: `rename it to ${name}` };
  // The top level is where files define YAML anchors.
  if (path === "") return undefined;
  return {
    what,
    why: "it has no effect there",
    remedy: `move it ${home}${key === name ? "" : `, as ${name}`}`,
  };
}
