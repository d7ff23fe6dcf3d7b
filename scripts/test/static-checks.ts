// The checks that run no test.
import { readFileSync } from "node:fs";

export interface Check {
  readonly name: string;
  readonly command: readonly string[];
  readonly remedy: string;
}

export const node: readonly string[] = [process.execPath, "--conditions=@swarmkit/source"];

/** tsconfig.json also references the projects of the test cases, which only editors use. */
function listSourceProjects(): readonly string[] {
  const { references } = JSON.parse(readFileSync("tsconfig.json", "utf8"));
  const paths: readonly string[] = references.map(({ path }: { path: string }) => path);
  return paths.filter((path) => !/\btest\b/.test(path));
}

export function lint(paths: readonly string[]): Check {
  const options = ["--no-errors-on-unmatched", "--files-ignore-unknown=true"];
  const command = ["biome", "check", ...options, ...paths];
  return { name: "lint and format", command, remedy: "pnpm format fixes most of these" };
}

/** These cannot be limited to some files. */
export const repositoryChecks: readonly Check[] = [
  {
    name: "imports",
    command: [...node, "scripts/check-imports.ts"],
    remedy: "see the layers in ARCHITECTURE.md",
  },
  {
    name: "generated code",
    command: [...node, "scripts/generate.ts", "--check"],
    remedy: "run pnpm generate",
  },
  {
    name: "types",
    command: ["tsc", "-b", ...listSourceProjects(), "test/tsconfig.worlds.json"],
    remedy: "fix the type errors above",
  },
];

export const staticChecks: readonly Check[] = [lint(["."]), ...repositoryChecks];
