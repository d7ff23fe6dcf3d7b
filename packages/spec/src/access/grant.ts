// What a user or a login rule may do. docs/reference/security.md describes the roles.

/** The author of changes through the control socket or a read-write Docker API socket. */
export const rootAuthor = "root";

export const roles = ["viewer", "deployer", "admin"] as const;

export type Role = (typeof roles)[number];

/** Only a deployer has the fields other than the role. */
export interface Grant {
  /** A newer release may have stored a role that is unknown here. Such a role has no rights. */
  readonly role: string;
  readonly stacks: readonly string[];
  /** Whether the user may run commands in the stacks' containers, copy files to and from them, and forward their ports. */
  readonly exec: boolean;
  /** The routes that the stacks may claim: `HOST`, `HOST/PATH` or `*.DOMAIN`, in lowercase. */
  readonly routes: readonly string[];
  /** The ports that the stacks may publish: `PORT` or `FIRST-LAST`. */
  readonly ports: readonly string[];
  /** Whether the stacks' tasks must stay off the managers. */
  readonly workersOnly: boolean;
}

/** A grant as a record stores it, with comma-separated lists. */
export interface GrantFields {
  readonly role: string;
  readonly stacks: string;
  readonly exec: boolean;
  readonly routes: string;
  readonly ports: string;
  readonly workersOnly: boolean;
}

export const noGrantFields: GrantFields = {
  role: "",
  stacks: "",
  exec: false,
  routes: "",
  ports: "",
  workersOnly: false,
};

export function readGrant({ exec, ports, role, routes, stacks, workersOnly }: GrantFields): Grant {
  const split = (list: string): readonly string[] => (list === "" ? [] : list.split(","));
  return {
    role,
    stacks: split(stacks),
    exec,
    routes: split(routes),
    ports: split(ports),
    workersOnly,
  };
}

export function toGrantFields(grant: Grant): GrantFields {
  const { exec, ports, role, routes, stacks, workersOnly } = grant;
  return {
    role,
    stacks: stacks.join(),
    exec,
    routes: routes.join(),
    ports: ports.join(),
    workersOnly,
  };
}

/** Returns every right that one of the grants gives. They must have the same role. */
export function combineGrants(grants: readonly Grant[]): Grant {
  const unite = (field: "ports" | "routes" | "stacks"): readonly string[] => [
    ...new Set(grants.flatMap((grant) => grant[field])),
  ];
  return {
    role: grants[0]?.role ?? "",
    stacks: unite("stacks"),
    exec: grants.some(({ exec }) => exec),
    routes: unite("routes"),
    ports: unite("ports"),
    workersOnly: grants.every(({ workersOnly }) => workersOnly),
  };
}
