// Decides what a principal may do and see. Every RPC, Docker API route and engine request is checked here.
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Principal } from "../model/principal.ts";
import type { Action } from "./action.ts";
import { canHideSecrets } from "./hide-secrets.ts";
import { type Redaction, unredacted, withoutSecrets } from "./redaction.ts";

const unrestricted = succeed(unredacted);

/** Refuses an action unless a rule allows it. Otherwise returns the redaction to apply to the request and its results. */
export function decide(principal: Principal, action: Action): Outcome<Redaction> {
  const { name, verb } = action;
  if (principal.kind === "local") return unrestricted;
  if (principal.kind === "node") {
    if (principal.isManager || verb === "participate") return unrestricted;
    return deny(`${name}: only managers may make this request`);
  }
  if (principal.kind === "guest") return verb === "login" ? unrestricted : deny(principal.reason);
  if (verb === "participate") return deny(`${name}: only nodes may make this request`);
  if (principal.kind === "read-only") return decideForReadOnly(action);
  if (principal.role === "admin" || verb === "identify" || verb === "login") return unrestricted;
  return deny(`${name}: the role ${principal.role} is unknown to this manager`);
}

function decideForReadOnly({ name, resource, response, verb }: Action): Outcome<Redaction> {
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
