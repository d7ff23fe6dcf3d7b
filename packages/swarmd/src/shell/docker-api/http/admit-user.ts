// The check that every request on the users' port passes first.
import type { Action } from "../../../core/access/action.ts";
import { decide } from "../../../core/access/decide.ts";
import type { Peer } from "../../../core/ca/authorize.ts";
import type { UserPrincipal } from "../../../core/model/principal.ts";
import type { ManagerApi } from "../../manager/api/manager-api.ts";
import { ApiProblem, take } from "./api-problem.ts";

export type KeyPeer = Extract<Peer, { kind: "key" }>;

/** Throws unless the key is valid and its role allows the route. `action` is undefined if no route matches. */
export function admitUser(
  manager: ManagerApi | undefined,
  peer: KeyPeer,
  action: Action | undefined,
): UserPrincipal {
  if (manager === undefined) {
    const remedy = "try again, or connect to another manager";
    throw new ApiProblem(503, `this node is not serving as a manager; ${remedy}`);
  }
  const principal = manager.identify(peer);
  const decision = action && decide(principal, action);
  if (action?.route !== undefined && !decision?.ok) {
    const refusal = { type: "refusal", request: action.route, kind: action.resource } as const;
    manager.audit.record({ principal, address: peer.address }, refusal);
  }
  if (principal.kind === "guest") throw new ApiProblem(403, principal.reason);
  if (principal.kind !== "user") throw new Error("a key belongs to a user or a guest");
  if (decision !== undefined) take(decision);
  return principal;
}
