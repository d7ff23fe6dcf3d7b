import { readFileSync } from "node:fs";

/** Release metadata from the root package.json. */
export interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly description: string;
  readonly toolchain: { readonly node: string };
}

export function readManifest(): Manifest {
  return JSON.parse(readFileSync("package.json", "utf8"));
}
