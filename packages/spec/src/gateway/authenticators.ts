// Decides which route answers for `forward-auth`. The proxy, the plan and `status` must agree on that.
import { isRestrictedRoute, type Route, routeKey } from "../policies/routes-type.ts";

/**
 * Takes the route whose host and path are exactly `address`. A shorter route never stands in: if the authenticator were
 * removed, that could be an application that answers every request with status 200.
 */
export function findAuthenticatorFault(
  address: string,
  route: Route | undefined,
): { readonly why: string; readonly remedy: string } | undefined {
  if (route === undefined) {
    const remedy = `give the authenticator's service the route ${address}:PORT, with exactly this path`;
    return { why: `no service has the route ${address}`, remedy };
  }
  if (route.redirect === undefined && !isRestrictedRoute(route)) return undefined;
  return {
    why: `the route ${routeKey(route)} is ${route.redirect ? "a redirect" : "restricted itself"}`,
    remedy: "name a route that has no allow=, auth=, forward-auth= or redirect=",
  };
}
