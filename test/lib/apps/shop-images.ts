// Stand-ins for the images that examples/shop names, because tests reach no registry. They have the same names and the same
// software, in Debian's versions; Traefik is conda-forge's.

import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../../scripts/lib/debian/test-programs.ts";
import { buildDebianImage } from "../../../scripts/lib/images/debian-image.ts";
import { collectPrograms, searchPath } from "../../../scripts/lib/images/program-image.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";

export const webRepository = "registry.example.com/shop-web";

const webSources = "examples/shop/web";

/** Whether Traefik can be had. Reports `what` as skipped if not. */
export function hasTraefikFor(what: string): boolean {
  return hasProgramsFor(what, ["redis-server"]) && hasCondaProgramsFor(what, ["traefik"]);
}

export async function buildTraefikImage(): Promise<ImportOptions> {
  const traefikPath = await ensureCondaProgram("traefik");
  return {
    name: "traefik:v3.7",
    entries: await collectPrograms({ programs: { "/usr/bin/traefik": traefikPath } }),
    changes: [`ENV ${searchPath}`, 'ENTRYPOINT ["traefik"]'],
  };
}

/** Takes the packages and settings from the example's Dockerfile, so that the test covers them. */
export function buildWebImage(): Promise<ImportOptions> {
  const dockerfile = readFileSync(join(webSources, "Dockerfile"), "utf8");
  const [, packages = ""] = /--no-install-recommends (.+) \\$/m.exec(dockerfile) ?? [];
  const sources = globSync(join(webSources, "*.py")).map((path) => [
    `/app/${basename(path)}`,
    readFileSync(path, "utf8"),
  ]);
  return buildDebianImage({
    name: `${webRepository}:1`,
    packages: packages.split(" "),
    setup: "python3 -m compileall -q /usr/lib/python3 /usr/lib/python3.*",
    files: Object.fromEntries(sources),
    changes: dockerfile.match(/^(?:WORKDIR|USER|CMD) .+$/gm) ?? [],
  });
}

export async function buildRedisImage(): Promise<ImportOptions> {
  const paths = ["/usr/bin/redis-server", "/usr/bin/redis-cli"];
  const programs = Object.fromEntries(paths.map((path) => [path, path]));
  return {
    name: "redis:7",
    entries: await collectPrograms({ programs }),
    changes: [`ENV ${searchPath}`, 'CMD ["redis-server", "--protected-mode", "no"]'],
  };
}
