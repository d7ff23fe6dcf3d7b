// What the rules for users receive, and how they word a refusal.
import type { RpcName, RpcRequest, RpcResponse } from "@swarmkit/proto";
import { combineGrants, type Grant, keyRecords } from "@swarmkit/spec/access";
import { type Refusal, refuse } from "../lib/outcome.ts";
import type { UserPrincipal } from "../model/principal.ts";
import { findRecord } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

/** A user, and the state against which a rule judges the user's request. */
export interface Scope {
  readonly user: UserPrincipal;
  readonly view: ReadView;
  /** Whether the request is a part of a plan, which changes nothing. */
  readonly isDryRun?: boolean;
}

/** The core has no compression of its own, and stack revisions are compressed. */
export interface Gzip {
  compress(data: Uint8Array): Uint8Array;
  /** Returns undefined if the data is malformed or too large. */
  decompress(data: Uint8Array): Uint8Array | undefined;
}

export interface RequestScope extends Scope {
  readonly gzip: Gzip;
}

/** What one role may do with one RPC. A rule without any function allows the RPC as it is. */
export interface Rule<Request, Response> {
  /** Returns the reasons to refuse the request. For a write, it runs in the handler's transaction. */
  readonly check?: (request: Request, scope: RequestScope) => Problems;
  /** Returns the request that the handler receives. */
  readonly prepare?: (request: Request, scope: RequestScope) => Request;
  /** Removes what the user may not see. Returning undefined drops a message of a stream. */
  readonly show?: (
    response: Response,
    scope: RequestScope,
    request: Request,
  ) => Response | undefined;
}

/** An RPC without a row, or a role without a rule in that row, is refused. Administrators need no rule. */
export type RpcRules = {
  readonly [Name in RpcName]?: {
    readonly viewer?: Rule<RpcRequest<Name>, RpcResponse<Name>>;
    readonly deployer?: Rule<RpcRequest<Name>, RpcResponse<Name>>;
  };
};

/** Each names a field or an object, and the right that it needs. Empty if the request is allowed. */
export type Problems = readonly string[];

export function findRule(
  rules: RpcRules,
  name: string,
  role: "deployer" | "viewer",
): Rule<unknown, unknown> | undefined {
  return rules[name as RpcName]?.[role] as Rule<unknown, unknown> | undefined;
}

/** Returns a deployer's options in one stack. Those of one login rule do not apply to the stacks of another. */
export function grantIn(user: UserPrincipal, stack = ""): Grant {
  return user.grants ? combineGrants(user.grants.filter((it) => it.stacks.includes(stack))) : user;
}

const problemsShownMax = 10;

export function deny(
  { limitedTo, name, role, stacks }: UserPrincipal,
  problems: Problems,
): Refusal {
  const hidden = problems.length - problemsShownMax;
  const shown = [
    ...problems.slice(0, problemsShownMax),
    ...(hidden > 0 ? [`and ${hidden} more`] : []),
  ];
  const ofStacks = stacks.length === 0 ? "" : ` of ${stacks.join(", ")}`;
  return refuse(
    "permission-denied",
    `permission denied for ${limitedTo?.join(" and ") ?? name} (${role}${ofStacks}): ${shown.join("; ")}`,
  );
}

/** Says how to get a right. `flags` are those of `swarmctl user update`. */
export function adviseGrant({ user, view }: Scope, flags: string): string {
  // A limit keeps the rights that its writers had.
  if (user.limitedTo) return "a later grant does not apply to what is already stored";
  const key = findRecord(view, keyRecords, user.keyId);
  const rule = key?.otherRules ? "RULE" : key?.rule;
  const command = rule ? `login-rule update ${rule}` : `user update ${user.name}`;
  return `an administrator can grant it with 'swarmctl ${command} ${flags}'`;
}
