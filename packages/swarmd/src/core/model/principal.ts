/** The identity on whose behalf a request runs. `core/access/decide.ts` decides what each one may do. */
export type Principal = LocalPrincipal | NodePrincipal | UserPrincipal;

/** A client of a manager's control socket or read-write Docker API. Whoever can connect controls the manager. */
export interface LocalPrincipal {
  readonly kind: "local";
}

export interface NodePrincipal {
  readonly kind: "node";
  /** Empty for a node that has no valid certificate, such as one that is joining. */
  readonly nodeId: string;
  readonly isManager: boolean;
}

/** A client that a manager has authenticated, and whose rights are limited by a role. */
export interface UserPrincipal {
  readonly kind: "user";
  /** Printable ASCII, because it is forwarded in a header. */
  readonly name: string;
  /** A manager of a newer release may forward a role that is unknown here. Such a role has no rights. */
  readonly role: string;
}

export const localPrincipal: LocalPrincipal = { kind: "local" };
