import type { FarPlace } from "../../client/ssh/open-tunnel.ts";
import type { RunScript } from "../../client/ssh/run-script.ts";
import type { SshTarget } from "../../client/ssh/target.ts";

export type PackageFormat = "deb" | "tar.gz";

export interface Release {
  readonly format: PackageFormat;
  readonly bytes: Uint8Array;
}

/** Fingerprints of a release's programs and units, by path relative to the prefix. */
export type ReleaseFiles = ReadonlyMap<string, string>;

export interface HostPackage {
  readonly format: PackageFormat;
  /** `amd64` or `arm64`. */
  readonly architecture: string;
  /** Undefined for an archive whose file name has no version. */
  readonly version: string | undefined;
  readonly files: ReleaseFiles;
  /** Returns the package file. Throws CliError. */
  load(context: { readonly signal: AbortSignal; tell(text: string): void }): Promise<Uint8Array>;
}

/** What is undefined comes from the release that this swarmctl belongs to. */
export interface ReleaseSource {
  readonly url: string | undefined;
  /** A binary OpenPGP keyring. */
  readonly key: Uint8Array | undefined;
}

/** A release directory whose checksums have a valid signature. */
export interface ServedRelease {
  readonly url: string;
  readonly version: string;
  readonly packages: readonly (Pick<HostPackage, "architecture" | "format"> & {
    readonly name: string;
    /** Throws CliError unless the file matches its checksum. */
    download(): Promise<HostPackage>;
  })[];
}

export interface LocalHost {
  readonly name: string;
  /** Whether `up --local` has made this host a manager. */
  readonly isSetUp: boolean;
  /** Returns the target's address if a login there would reach this host, and give no other rights. */
  findAddress(target: SshTarget): Promise<string | undefined>;
  /** Lets sudo ask for its password, if there is a terminal. */
  authenticate(): void;
}

/** Access to remote hosts, and to the release packages that can be installed on them. */
export interface HostAccess {
  readonly run: RunScript;
  findLocal(): Promise<LocalHost>;
  /** Lists the nodes as `swarmctl --host URL node ls` would, without prompts. Throws if that fails. */
  tryManager(place: FarPlace): Promise<void>;
  /** Throws CliError if the file is not a release package. */
  readPackage(path: string): Promise<HostPackage>;
  /** Throws CliError. */
  openRelease(source: ReleaseSource): Promise<ServedRelease>;
  /** Returns at most one package per architecture, and none if this swarmctl was not installed from a release. */
  findOwnPackages(): Promise<readonly HostPackage[]>;
}
