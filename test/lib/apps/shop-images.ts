// Stand-ins for the images that examples/shop names, because tests reach no registry. They have the same names and the same
// software, in Debian's versions; Traefik is conda-forge's.

import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { hasCondaProgramsFor } from "../../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../../scripts/lib/debian/test-programs.ts";
import { buildDebianImage, type DebianImage } from "../../../scripts/lib/images/debian-image.ts";
import { collectPrograms, searchPath } from "../../../scripts/lib/images/program-image.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";

const webSources = "examples/shop/web";

/** Whether the shop's programs are available. Reports `what` as skipped if not. */
export function hasShopProgramsFor(what: string): boolean {
  return (
    hasProgramsFor(what, ["pebble", "redis-server", "sshd"]) &&
    hasCondaProgramsFor(what, ["traefik"])
  );
}

/** The base of the example's Dockerfile. It already has the packages, and an `apt-get` that does nothing. */
export function buildBaseImage(): Promise<ImportOptions> {
  return buildDebianImage(describeBaseImage());
}

/** The result of the example's Dockerfile, for hosts that cannot run pushed images. */
export function buildWebImage(release = "1"): Promise<ImportOptions> {
  const sources = globSync(join(webSources, "*.py")).map((path) => [
    `/app/${basename(path)}`,
    readFileSync(path, "utf8").replace(/^RELEASE = .*/m, `RELEASE = "${release}"`),
  ]);
  return extendBaseImage({
    name: `shop-web:release-${release}`,
    files: Object.fromEntries(sources),
    changes: readDockerfile().match(/^(?:WORKDIR|USER|CMD) .+$/gm) ?? [],
  });
}

export function extendBaseImage(
  image: Pick<DebianImage, "name" | "files" | "changes">,
): Promise<ImportOptions> {
  return buildDebianImage({ ...describeBaseImage(), ...image });
}

function describeBaseImage(): DebianImage {
  const [, name = ""] = /^FROM (.+)$/m.exec(readDockerfile()) ?? [];
  const [, packages = ""] = /--no-install-recommends (.+) \\$/m.exec(readDockerfile()) ?? [];
  const setup = `python3 -m compileall -q /usr/lib/python3 /usr/lib/python3.*
ln -s /bin/true /usr/bin/apt-get`;
  return { name, packages: packages.split(" "), setup, changes: [] };
}

function readDockerfile(): string {
  return readFileSync(join(webSources, "Dockerfile"), "utf8");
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
