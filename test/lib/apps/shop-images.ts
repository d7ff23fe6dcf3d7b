// Stand-ins for the images that examples/shop names, because tests reach no registry. They have the same names and the same
// software, in Debian's versions; Traefik is conda-forge's.

import { existsSync, globSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { runOrThrow, say } from "../../../scripts/lib/base/run.ts";
import { skip } from "../../../scripts/lib/base/skip.ts";
import { findKept, isOnPath } from "../../../scripts/lib/debian/debian-packages.ts";
import { hasProgramsFor } from "../../../scripts/lib/debian/test-programs.ts";
import { collectPrograms, searchPath } from "../../../scripts/lib/images/program-image.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";
import { buildDebianImage } from "./debian-image.ts";

export const webRepository = "registry.example.com/shop-web";

const webSources = "examples/shop/web";
const traefikPackage = "traefik=3.7";
const traefikPath = findKept("traefik", [traefikPackage]);
const installTimeoutMs = 300_000;

/** Whether Traefik can be had. Reports `what` as skipped if not. */
export function hasTraefikFor(what: string): boolean {
  if (!hasProgramsFor(what, ["redis-server"])) return false;
  if (existsSync(traefikPath) || isOnPath("micromamba")) return true;
  return skip(what, "needs micromamba, to download Traefik from conda-forge");
}

export async function buildTraefikImage(): Promise<ImportOptions> {
  if (!existsSync(traefikPath)) await installTraefik();
  return {
    name: "traefik:v3.7",
    entries: await collectPrograms({ programs: { "/usr/bin/traefik": traefikPath } }),
    changes: [`ENV ${searchPath}`, 'ENTRYPOINT ["traefik"]'],
  };
}

async function installTraefik(): Promise<void> {
  say("Installing Traefik from conda-forge, once ...");
  const prefix = `${traefikPath}-${process.pid}`;
  const channel = ["--override-channels", "--channel", "conda-forge"];
  const create = ["create", "--yes", "--quiet", "--prefix", prefix, ...channel, traefikPackage];
  try {
    await runOrThrow("micromamba", create, { timeoutMs: installTimeoutMs });
    renameSync(join(prefix, "bin/traefik"), traefikPath);
  } finally {
    rmSync(prefix, { recursive: true, force: true });
  }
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

export function buildPostgresImage(): Promise<ImportOptions> {
  return buildDebianImage({
    name: "postgres:17",
    packages: ["postgresql-15", "util-linux"],
    setup: `
echo 'postgres:x:999:999::/var/lib/postgresql:/bin/sh' >> /etc/passwd
echo 'postgres:x:999:' >> /etc/group
ln -s /run /var/run
# The JIT compiler and Perl are more than half of the size.
rm -r /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/*/lib/bitcode /usr/lib/*/perl* /usr/share/perl*
`,
    files: { "/entrypoint.sh": readFileSync("test/stacks/shop/postgres-entrypoint.sh", "utf8") },
    changes: [
      "ENV PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin PGDATA=/var/lib/postgresql/data",
      'CMD ["sh", "/entrypoint.sh"]',
    ],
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
