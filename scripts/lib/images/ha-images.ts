// The results of the Dockerfiles in examples/ha, built from the same Debian packages, because tests reach no registry.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildDebianImage } from "./debian-image.ts";
import type { ImportOptions } from "./test-image.ts";

export const haExample = "examples/ha";

/** Stands in for the packages' maintainer scripts, and removes PostgreSQL's large JIT compiler. */
const setup = `
for user in postgres:999 etcd:998; do echo "\${user%:*}:x:\${user#*:}:65534::/tmp:/bin/sh" >> /etc/passwd; done
rm -rf /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/*/lib/bitcode /usr/lib/postgresql/*/lib/llvmjit*
[ ! -e /usr/bin/python3 ] || python3 -m compileall -q /usr/lib/python3 /usr/lib/python3.*
`;

export async function buildHaImages(): Promise<readonly ImportOptions[]> {
  const images: ImportOptions[] = [];
  // One at a time, because apt holds a lock while it downloads.
  for (const service of ["web", "db", "etcd"]) images.push(await buildImage(service));
  return images;
}

function buildImage(service: string): Promise<ImportOptions> {
  const context = join(haExample, service);
  const read = (file: string): string => readFileSync(join(context, file), "utf8");
  const dockerfile = read("Dockerfile");
  const [, packages = ""] = /--no-install-recommends (.+) \\$/m.exec(dockerfile) ?? [];
  const commands = dockerfile.match(/(?<=^RUN )(?!apt-get).+$/gm) ?? [];
  return buildDebianImage({
    name: `ha-${service}:latest`,
    packages: ["grep", ...packages.split(" ")],
    setup: [setup, ...commands].join("\n"),
    files: Object.fromEntries(readdirSync(context).map((file) => [`/app/${file}`, read(file)])),
    changes: dockerfile.match(/^(?:ENV|WORKDIR|USER|CMD) .+$/gm) ?? [],
  });
}
