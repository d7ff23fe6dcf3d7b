// What a stack owns, or has been lent. docs/inside/security.md explains the model.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, escapeKey, type RecordKind } from "./record-kind.ts";

export interface Claim {
  /** `service`, `port`, `route`, `volume`, `network`, `secret`, `config`, or a lent `mount` or `device`. */
  readonly kind: string;
  readonly name: string;
  /** Empty for a volume that only looks like a stack's. */
  readonly stack: string;
  /** Empty if the leader has adopted the resource. */
  readonly creator: string;
  /** The ID of the object, of the volume's data, or of a loan's node. An older leader may have given the name to another. */
  readonly objectId: string;
  /** No service of the stack has this name, port or route at present. */
  readonly isIdle: boolean;
  /** No deployment has created the object, so none removes it. */
  readonly isManual: boolean;
  /** The stack's deployers may not remove the object. */
  readonly isLent: boolean;
  /** The loan is from `stack lend`, so not even an administrator removes the object before its release. */
  readonly isPinned: boolean;
  /** The removed service had registry credentials, which no history keeps. */
  readonly hadCredentials: boolean;
  /** When the removed service got its last spec, in Unix milliseconds, or 0. */
  readonly revisedAt: number;
  /** When a service that exists again was last removed, or 0. */
  readonly removedAt: number;
  /** The stack may use the object although it lacks the stack's label. */
  readonly isShared: boolean;
  /** The client did not say whether it was deploying. */
  readonly isPresumed: boolean;
  /** Where an anonymous volume that the stack has adopted belongs, which its files do not say. */
  readonly service: string;
  readonly path: string;
}

export type ClaimKey = Pick<Claim, "kind" | "name" | "stack">;

export const newClaim: Claim = {
  kind: "",
  name: "",
  stack: "",
  creator: "",
  objectId: "",
  isIdle: false,
  isManual: false,
  isLent: false,
  isPinned: false,
  hadCredentials: false,
  revisedAt: 0,
  removedAt: 0,
  isShared: false,
  isPresumed: false,
  service: "",
  path: "",
};

export const claimRecords: RecordKind<Claim> = defineRecordKind<Claim>(
  resourceKinds.ownership,
  "What stacks own or have been lent",
  newClaim,
);

/** Several stacks can have one port or network. Without a stack, the key is the prefix of all their claims. */
export function claimKey({ kind, name, stack }: ClaimKey): string {
  return escapeKey(`${kind}/${name}/${stack}`);
}

export function isObjectKind(kind: string): kind is "config" | "network" | "secret" {
  return kind === "config" || kind === "network" || kind === "secret";
}
