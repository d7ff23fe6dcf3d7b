// Builds the contents of the repository's own npm package: the install tree for this machine, including Node.
import { rmSync } from "node:fs";
import { buildPrograms } from "../build.ts";
import { findBundledPackages } from "./bundled-packages.ts";
import { ownArchitecture } from "./pinned-node.ts";
import { readTree } from "./read-tree.ts";
import { writeTree } from "./write-tree.ts";

/** Must match the paths in package.json. */
const dir = "dist/package";

const bundled = findBundledPackages(await buildPrograms());
rmSync(dir, { recursive: true, force: true });
writeTree(dir, await readTree(ownArchitecture(), bundled));
