import type { RunScript } from "../ssh/run-script.ts";

export type PackageFormat = "deb" | "tar.gz";

export interface Release {
  readonly format: PackageFormat;
  readonly bytes: Uint8Array;
  /** The digest of the package, because two builds of the same version can differ. */
  readonly digest: string;
}

export interface HostPackage extends Release {
  /** The name used in messages. */
  readonly name: string;
  /** `amd64` or `arm64`. */
  readonly architecture: string;
}

/** Access to remote hosts, and to the release packages that can be installed on them. */
export interface HostAccess {
  readonly run: RunScript;
  /** Throws CliError if the file is not a release package. */
  readPackage(path: string): Promise<HostPackage>;
  /** Returns undefined if this swarmctl was not installed from a release. */
  packOwnTree(): Promise<HostPackage | undefined>;
}
