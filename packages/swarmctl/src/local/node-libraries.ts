// Finds the shared libraries of the running Node.
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** Before 2.34, glibc loads these only when it resolves a name. */
const resolverLibraries = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"];
/** Where Debian and Fedora keep the licenses of libatomic. */
const libatomicLicenses = [
  "/usr/share/doc/libatomic1/copyright",
  "/usr/share/common-licenses/GPL-3",
  "/usr/share/licenses/libgcc/COPYING3",
  "/usr/share/licenses/libgcc/COPYING.RUNTIME",
];

export function listLibraries(): readonly string[] {
  // Otherwise the report looks up the host name of each open connection.
  Object.assign(process.report, { excludeNetwork: true });
  const { sharedObjects } = process.report.getReport() as { sharedObjects: readonly string[] };
  const loaded = sharedObjects.filter((path) => path.startsWith("/") && !/\/libnss_/.test(path));
  const libc = loaded.find((path) => path.endsWith("/libc.so.6"));
  const resolvers = libc ? resolverLibraries.map((name) => join(dirname(libc), name)) : [];
  return [
    ...new Set([...loaded, ...resolvers.filter(existsSync)].map((path) => join(path))),
  ].sort();
}

export function listLibatomicLicenses(): readonly string[] {
  return libatomicLicenses.filter(existsSync);
}
