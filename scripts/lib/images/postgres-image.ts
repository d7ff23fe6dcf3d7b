// A stand-in for the public postgres image, built from Debian's packages.
import { readFileSync } from "node:fs";
import { buildDebianImage } from "./debian-image.ts";
import type { ImportOptions } from "./test-image.ts";

export function buildPostgresImage(): Promise<ImportOptions> {
  return buildDebianImage({
    name: "postgres:17",
    packages: ["postgresql-15", "util-linux"],
    setup: `
echo 'postgres:x:999:999::/var/lib/postgresql:/bin/sh' >> /etc/passwd
echo 'postgres:x:999:' >> /etc/group
ln -s /run /var/run
# The JIT compiler and Perl are more than half of the size.
rm -r /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/*/lib/bitcode /usr/lib/postgresql/*/lib/llvmjit* /usr/lib/*/perl* /usr/share/perl*
`,
    files: {
      "/entrypoint.sh": readFileSync(new URL("postgres-entrypoint.sh", import.meta.url), "utf8"),
    },
    changes: [
      "ENV PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin PGDATA=/var/lib/postgresql/data",
      'CMD ["sh", "/entrypoint.sh"]',
    ],
  });
}
