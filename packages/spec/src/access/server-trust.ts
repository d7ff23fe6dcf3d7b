// How users verify a manager.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";

/** The organizational unit of the users' listener's certificates. No node has this role. */
export const usersServerRole = "swarm-users-server";

/** A root CA that a rotation has replaced. Keyed by `number`. */
export interface RetiredRoot {
  /** Counts the rotations. */
  readonly number: number;
  /** The retired root, in PEM format. */
  readonly certificate: string;
  /** Its successor, signed with its key. */
  readonly crossSigned: string;
}

export const retiredRootRecords: RecordKind<RetiredRoot> = defineRecordKind<RetiredRoot>(
  resourceKinds.retiredRoot,
  "Earlier root CAs, which users may still trust",
  { number: 0, certificate: "", crossSigned: "" },
);
