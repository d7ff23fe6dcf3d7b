import type { SshTarget } from "../../ssh/target.ts";

export type Role = "manager" | "worker";

/** Settings of swarmd on a host, by the long names of its flags. Some may be given several times; one without values is removed. */
export type Settings = ReadonlyMap<string, readonly string[]>;

/** A host as its user wants it. */
export interface WantedHost {
  /** As the command line or the inventory calls it. */
  readonly name: string;
  readonly target: SshTarget;
  /** Undefined where it does not matter. */
  readonly role?: Role;
  /** What fails together: managers are spread over zones. */
  readonly zone?: string;
  /** At which the other hosts reach it; undefined for the one that ssh has reached. */
  readonly address?: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly settings: Settings;
}
