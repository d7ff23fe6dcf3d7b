// Finds the third-party packages bundled into the programs, and their licenses.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export interface BundledPackage {
  readonly name: string;
  readonly version: string;
  /** An SPDX identifier or expression. */
  readonly license: string;
  readonly licenseText: string;
}

/** Returns the packages that contain these files, sorted by name and version. */
export function findBundledPackages(files: readonly string[]): readonly BundledPackage[] {
  const dirs = new Set(files.flatMap((file) => findPackageDir(file) ?? []));
  const found = [...dirs].map(readPackage);
  const byName = new Map(found.map((item) => [`${item.name}@${item.version}`, item]));
  return [...byName].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, item]) => item);
}

/** Returns the directory of the innermost package that contains a file, or undefined for the project's own sources. */
export function findPackageDir(file: string): string | undefined {
  return /^.*node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(file)?.[0];
}

function readPackage(dir: string): BundledPackage {
  const { name, version, license } = JSON.parse(readFileSync(join(dir, "package.json"), "utf8"));
  const texts = readdirSync(dir).filter((file) => /^(?:licen[cs]e|notice)/i.test(file));
  const licenseText = texts.map((file) => readFileSync(join(dir, file), "utf8")).join("\n");
  return { name, version, license: String(license), licenseText };
}
