import type { PackageFormat } from "../../operations/command/host-access.ts";

export interface ListedPackage {
  /** Safe to append to a URL. */
  readonly name: string;
  readonly sha256: string;
  readonly version: string;
  readonly architecture: string;
  readonly format: PackageFormat;
}

const patterns = {
  deb: /^([\da-f]{64}) [ *](swarmkit_(\d[\w.+~-]*)_(amd64|arm64)\.deb)$/gm,
  "tar.gz": /^([\da-f]{64}) [ *](swarmkit-(\d[\w.+~-]*)-linux-(amd64|arm64)\.tar\.gz)$/gm,
};

/** Finds the hosts' packages in the output of `sha256sum`. */
export function readReleaseSums(text: string): readonly ListedPackage[] {
  return (["deb", "tar.gz"] as const).flatMap((format) =>
    [...text.matchAll(patterns[format])].map(
      ([, sha256 = "", name = "", version = "", architecture = ""]) => ({
        name,
        sha256,
        // Debian marks a prerelease with a tilde.
        version: version.replace("~", "-"),
        architecture,
        format,
      }),
    ),
  );
}
