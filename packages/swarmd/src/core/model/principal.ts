import type { Grant } from "@swarmkit/spec/access";
import type { Millis } from "../lib/time.ts";

/** The identity on whose behalf a request runs. `core/access/decide.ts` decides what each one may do. */
export type Principal =
  LocalPrincipal | ReadOnlyPrincipal | NodePrincipal | UserPrincipal | GuestPrincipal;

/** A client of a manager's control socket or read-write Docker API. Whoever can connect controls the manager. */
export interface LocalPrincipal {
  readonly kind: "local";
}

/** A client of a read-only Docker API socket. */
export interface ReadOnlyPrincipal {
  readonly kind: "read-only";
}

export interface NodePrincipal {
  readonly kind: "node";
  /** Empty for a node that has no valid certificate, such as one that is joining. */
  readonly nodeId: string;
  readonly isManager: boolean;
}

/** A client of the users' port whose key is valid. */
export interface UserPrincipal extends Grant {
  readonly kind: "user";
  readonly name: string;
  readonly keyId: string;
  /** When the key expires, by the wall clock. Infinity if it does not. */
  readonly expiresAt: Millis;
  /** Set if several login rules apply. The other fields are then their union, so read a stack's options with `grantIn`. */
  readonly grants?: readonly Grant[];
  /** Set for a request that has limited itself to the rights of these deployers, whose files or variables it deploys. */
  readonly limitedTo?: readonly string[];
}

/** A client of the users' port whose key is unknown, expired or revoked. It may only log in. */
export interface GuestPrincipal {
  readonly kind: "guest";
  /** Empty if the client presented no key. */
  readonly keyId: string;
  /** The user who had the key. Empty if the key is unknown. */
  readonly name: string;
  /** Why the key is not valid, and what to do. */
  readonly reason: string;
}

export const localPrincipal: LocalPrincipal = { kind: "local" };
export const readOnlyPrincipal: ReadOnlyPrincipal = { kind: "read-only" };
