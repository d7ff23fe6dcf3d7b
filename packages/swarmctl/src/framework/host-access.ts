import type { HostPackage } from "../hosts/run/host-package.ts";
import type { RunScript } from "../ssh/run-script.ts";

/** Access to remote hosts, and to the release packages that can be installed on them. */
export interface HostAccess {
  readonly run: RunScript;
  /** Throws CliError if the file is not a release package. */
  readPackage(path: string): Promise<HostPackage>;
  /** Returns undefined if this swarmctl was not installed from a release. */
  packOwnTree(): Promise<HostPackage | undefined>;
}
