// The record of a person's removal. It holds what the person could know, so that each step can be checked against the
// swarm's state instead of being ticked off.
import { resourceKinds } from "../labels.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { defineRecordKind, phaseOf, type RecordKind } from "../records/record-kind.ts";

/** Keyed by an added user's name, or by the "#" and the digest of a login's name. */
export interface OffboardingRecord {
  readonly name: string;
  readonly wasAdmin: boolean;
  /** The stacks that a deployer was granted. */
  readonly stacks: readonly string[];
  /** The IDs of issued access that is not revoked. */
  readonly kept: readonly string[];
  /** The IDs in `kept` that are also trusted with what has been issued through them. */
  readonly trusted: readonly string[];
  /**
   * - `revoking`: the person may still have access.
   * - `revoked`: the person can read at most the backups. `repositoryId` and `passwordCount` are set.
   * - `rotating`: the person can read something new only with the old CA's key. `roots` is set.
   * - `rotated`: the swarm has a new root CA. `unlockKey` and `backupTicket` are set.
   */
  readonly phase: "revoking" | "revoked" | "rotating" | "rotated" | "unknown";
  readonly isFinished: boolean;
  readonly startedAt: number;
  readonly hadBackups: boolean;
  /** Whether the swarm has had a receiver for problems. */
  readonly hadReceivers: boolean;
  readonly repositoryId: string;
  /** Earlier values of `repositoryId`, from before the removal started over. */
  readonly earlierRepositoryIds: readonly string[];
  /** How many of the swarm's backup passwords, oldest first, the person could know. */
  readonly passwordCount: number;
  /** Digests of the root CA certificates whose keys the person could know. */
  readonly roots: readonly string[];
  /** A digest of the unlock key. Empty without autolock. */
  readonly unlockKey: string;
  /** The last request for a backup of the swarm that may have saved the old keys. */
  readonly backupTicket: number;
}

export const newOffboarding: OffboardingRecord = {
  name: "",
  wasAdmin: false,
  stacks: [],
  kept: [],
  trusted: [],
  phase: "revoking",
  isFinished: false,
  startedAt: 0,
  hadBackups: false,
  hadReceivers: false,
  repositoryId: "",
  earlierRepositoryIds: [],
  passwordCount: 0,
  roots: [],
  unlockKey: "",
  backupTicket: 0,
};

export const offboardingRecords: RecordKind<OffboardingRecord> =
  defineRecordKind<OffboardingRecord>(resourceKinds.offboarding, "The removals of people", {
    ...newOffboarding,
    phase: phaseOf(["revoking", "revoked", "rotating", "rotated"]),
  });

/** Applies while backups are enabled. Each phase before `rotating` ends only once they have been stopped. */
export function exposesBackups({ hadBackups, phase }: OffboardingRecord): boolean {
  return hadBackups && (phase === "revoking" || phase === "revoked");
}

/** Returns the command that starts or continues a removal. */
export function formatOffboardCommand(name: string, ...flags: readonly string[]): string {
  const separator = name.startsWith("-") ? ["--"] : [];
  return formatShellLine(["swarmctl", "user", "offboard", ...flags, ...separator, name]);
}
