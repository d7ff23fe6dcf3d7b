import { formatShellLine } from "@swarmkit/spec/parse";
import type { HostTarget } from "../../client/ssh/run-script.ts";

export type Role = "manager" | "worker";

/**
 * swarmd settings for a host, keyed by long flag name. Some can have several values. A setting with no values is
 * removed.
 */
export type Settings = ReadonlyMap<string, readonly string[]>;

/** The desired state of a host. */
export interface DesiredHost {
  /** The name from the command line or the inventory. */
  readonly name: string;
  readonly target: HostTarget;
  /** Undefined to let `up` choose the role. */
  readonly role?: Role;
  /** The failure domain. Managers are spread across zones. */
  readonly zone?: string;
  /** The address at which other hosts reach this host. If undefined, it is derived from the ssh connection. */
  readonly address?: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly settings: Settings;
}

export function isLocal({ target }: DesiredHost): boolean {
  return target.localAddress !== undefined;
}

/** `--local` keeps the programs, without which this host could not run `up` again. */
export function formatLeaveCommand(host: DesiredHost): string {
  return formatShellLine(["swarmctl", "down", isLocal(host) ? "--local" : host.name]);
}
