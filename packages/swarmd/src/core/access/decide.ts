// Decides what a principal may do and see. Every RPC, Docker API route and engine request is checked here.
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Principal, UserPrincipal } from "../model/principal.ts";
import type { ReadView } from "../store/types.ts";
import type { Action } from "./action.ts";
import { canHideSecrets } from "./hide-secrets.ts";
import { type Redaction, unredacted, withoutSecrets } from "./redaction.ts";
import { decideRoute } from "./route-actions.ts";
import { rpcRules } from "./rpc-rules.ts";
import { deny, findRule, type Gzip, type Rule } from "./scope.ts";

/** What a request is about. The rules for viewers and deployers depend on it. */
export interface Target {
  readonly request: unknown;
  /** Returns the current state, or the handler's transaction. */
  readonly view: () => ReadView;
  readonly gzip: Gzip;
}

const unrestricted = succeed(unredacted);

/**
 * Refuses an action unless a rule allows it. Otherwise returns the redaction to apply to the request and its results.
 * Without `target`, it decides only whether the role may make an RPC at all, and the RPC must be decided again.
 */
export function decide(principal: Principal, action: Action, target?: Target): Outcome<Redaction> {
  const { name, verb } = action;
  if (principal.kind === "local") return unrestricted;
  if (principal.kind === "node") {
    if (principal.isManager || verb === "participate") return unrestricted;
    return forbid(`${name}: only managers may make this request`);
  }
  if (principal.kind === "guest") return verb === "login" ? unrestricted : forbid(principal.reason);
  if (verb === "participate") return forbid(`${name}: only nodes may make this request`);
  if (principal.kind === "read-only") return decideForReadOnly(action);
  if (action.route !== undefined) return decideRoute(principal, action.route);
  if (principal.role === "admin" || verb === "identify" || verb === "login") return unrestricted;
  return decideForUser(principal, action, target);
}

function decideForUser(
  user: UserPrincipal,
  action: Action,
  target: Target | undefined,
): Outcome<Redaction> {
  const { role } = user;
  const { name, resource, response, verb } = action;
  if (role !== "viewer" && role !== "deployer")
    return deny(user, [`${name}: this manager does not know the role`]);
  if (response === undefined && role === "viewer" && verb === "read")
    return succeed(withoutSecrets);
  const rule = response === undefined ? undefined : findRule(rpcRules, name, role);
  if (rule !== undefined)
    return target === undefined ? succeed(withoutSecrets) : applyRule(rule, user, target);
  const isForDeployers =
    response !== undefined && findRule(rpcRules, name, "deployer") !== undefined;
  return deny(user, [
    `${name} (${verb} ${resource}) needs the ${isForDeployers ? "deployer or admin" : "admin"} role`,
  ]);
}

function applyRule(
  { check, prepare, show }: Rule<unknown, unknown>,
  user: UserPrincipal,
  { gzip, request, view }: Target,
): Outcome<Redaction> {
  const scope = { user, view: view(), gzip };
  const problems = check?.(request, scope) ?? [];
  if (problems.length > 0) return deny(user, problems);
  return succeed({
    ...withoutSecrets,
    request: <Request>(_: unknown, given: Request) =>
      prepare ? (prepare(given, scope) as Request) : given,
    response: <Response>(_: unknown, given: Response) =>
      show ? (show(given, { user, view: view(), gzip }, request) as Response | undefined) : given,
  });
}

function decideForReadOnly({ name, resource, response, verb }: Action): Outcome<Redaction> {
  if (verb !== "read" && verb !== "reveal") return forbid(`${name}: this socket is read-only`);
  if (verb === "read" && (response === undefined || canHideSecrets(response)))
    return succeed(withoutSecrets);
  if (resource === "unlock-key")
    return forbid("the unlock key is not available on the read-only socket");
  if (resource === "registry")
    return forbid("registry lookups are not allowed on the read-only socket");
  return forbid(
    `${name}: not allowed on the read-only socket, because the response may contain secrets`,
  );
}

function forbid(message: string): Outcome<Redaction> {
  return refuse("permission-denied", message);
}
