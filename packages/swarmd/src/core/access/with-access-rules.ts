// Applies the access rules of an RPC around its handler, on the state that the handler sees.
import type { MessageName } from "@swarmkit/proto/types";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Principal } from "../model/principal.ts";
import type { ReadView } from "../store/types.ts";
import type { Action } from "./action.ts";
import { decide } from "./decide.ts";
import type { Gzip } from "./scope.ts";

export function withAccessRules<
  Request extends object,
  Store extends ReadView,
  Context extends { readonly principal: Principal },
  Response extends object,
>(
  action: Action,
  method: { readonly request: MessageName; readonly response: MessageName },
  handle: (request: Request, store: Store, context: Context) => Outcome<Response>,
  gzip: Gzip,
): (request: Request, store: Store, context: Context) => Outcome<Response> {
  return (request, store, context) => {
    const decision = decide(context.principal, action, { request, view: () => store, gzip });
    if (!decision.ok) return decision;
    const result = handle(decision.value.request(method.request, request), store, context);
    return result.ok
      ? succeed(decision.value.response(method.response, result.value, request) ?? ({} as Response))
      : result;
  };
}
