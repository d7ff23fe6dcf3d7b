// Builds the library packages for use in other projects: compiled, with type declarations and no workspace references.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { runOrThrow } from "../lib/base/run.ts";
import { type TreeFile, textFile } from "./install-tree.ts";
import { manifestFile } from "./npm-package.ts";

export const libraries = ["proto", "raft"] as const;

const compileTimeoutMs = 120_000;

interface SourceManifest {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly exports: Readonly<Record<string, { readonly default: string }>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

/** Compiles a library and returns the files of its package. */
export async function buildLibrary(name: (typeof libraries)[number]): Promise<readonly TreeFile[]> {
  const dir = join("packages", name);
  const output = mkdtempSync(join(dir, "dist-"));
  try {
    const flags = ["--composite", "--incremental", "--declarationMap", "--sourceMap"];
    const words = ["-p", dir, "--outDir", output, ...flags.flatMap((flag) => [flag, "false"])];
    const options = ["--declaration", "true", "--tsBuildInfoFile", "null"];
    await runOrThrow("node_modules/.bin/tsc", [...words, ...options], {
      timeoutMs: compileTimeoutMs,
    });
    const manifest = JSON.parse(readFileSync(join(dir, "package.json"), "utf8"));
    const { catalog } = parse(readFileSync("pnpm-workspace.yaml", "utf8"));
    return [
      manifestFile(publishManifest(manifest, catalog)),
      textFile("README.md", readFileSync(join(dir, "README.md"), "utf8")),
      textFile("LICENSE", readFileSync("LICENSE", "utf8")),
      ...readCompiled(output),
    ];
  } finally {
    rmSync(output, { recursive: true });
  }
}

function readCompiled(dir: string): readonly TreeFile[] {
  const paths = readdirSync(dir, { recursive: true, encoding: "utf8" }).sort();
  return paths
    .filter((path) => /\.(?:js|d\.ts)$/.test(path))
    .map((path) => {
      const text = readFileSync(join(dir, path), "utf8");
      return textFile(`dist/${path}`, path.endsWith(".d.ts") ? nameCompiled(text) : text);
    });
}

/**
 * Rewrites `./x.ts` imports in declarations to `./x.js`. The compiler keeps them, although only `x.d.ts` is shipped.
 */
export function nameCompiled(declarations: string): string {
  return declarations.replace(/(\bfrom\s+|\bimport\()"(\.[^"]*)\.tsx?"/g, '$1"$2.js"');
}

/** Returns the manifest to publish: source exports are removed and catalog versions are resolved. */
export function publishManifest(
  { name, version, license, exports, dependencies = {} }: SourceManifest,
  catalog: Readonly<Record<string, string>>,
): object {
  const entries = Object.entries(exports).map(([entry, { default: file }]) => {
    return [entry, { types: file.replace(/\.js$/, ".d.ts"), default: file }];
  });
  const versions = Object.keys(dependencies).map((dependency) => [dependency, catalog[dependency]]);
  return {
    name,
    version,
    license,
    type: "module",
    exports: Object.fromEntries(entries),
    dependencies: Object.fromEntries(versions),
  };
}
