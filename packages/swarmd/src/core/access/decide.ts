// Decides what a principal may do and see. Every RPC, Docker API route and engine request is checked here.
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Principal, UserPrincipal } from "../model/principal.ts";
import type { Action } from "./action.ts";
import { canHideSecrets } from "./hide-secrets.ts";
import { type Redaction, unredacted, withoutSecrets } from "./redaction.ts";

type Role = (action: Action) => Outcome<Redaction>;

/** The client of the read-only Docker API. */
export const readOnlyUser: UserPrincipal = { kind: "user", name: "read-only", role: "viewer" };

const unrestricted = succeed(unredacted);
const roles: ReadonlyMap<string, Role> = new Map([["viewer", decideForViewer]]);

/** Refuses an action unless a rule allows it. Otherwise returns the redaction to apply to the request and its results. */
export function decide(principal: Principal, action: Action): Outcome<Redaction> {
  switch (principal.kind) {
    case "local":
      return unrestricted;
    case "node":
      if (principal.isManager || action.verb === "participate") return unrestricted;
      return deny(`${action.name}: only managers may make this request`);
    case "user": {
      if (action.verb === "participate")
        return deny(`${action.name}: only nodes may make this request`);
      const role = roles.get(principal.role);
      return (
        role?.(action) ??
        deny(`${action.name}: the role ${principal.role} is unknown to this manager`)
      );
    }
  }
}

function decideForViewer({ name, resource, response, verb }: Action): Outcome<Redaction> {
  if (verb !== "read" && verb !== "reveal") return deny(`${name}: this socket is read-only`);
  if (verb === "read" && (response === undefined || canHideSecrets(response)))
    return succeed(withoutSecrets);
  if (resource === "unlock-key")
    return deny("the unlock key is not available on the read-only socket");
  if (resource === "registry")
    return deny("registry lookups are not allowed on the read-only socket");
  return deny(
    `${name}: not allowed on the read-only socket, because the response may contain secrets`,
  );
}

function deny(message: string): Outcome<Redaction> {
  return refuse("permission-denied", message);
}
