// Finds the routes that admit nobody, because their authenticator cannot answer.
import type { Service } from "@swarmkit/proto/types";
import { findAuthenticatorFault } from "../../gateway/authenticators.ts";
import { routesOf } from "../../gateway/routes.ts";
import { isAvailable } from "../../health.ts";
import { isWanted } from "../../liveness.ts";
import { type Route, routeKey } from "../../policies/routes-type.ts";
import { inForce } from "../../releases/in-force.ts";
import { nameSome } from "../../text/index.ts";
import { serviceName } from "../../text/names.ts";
import { type Verdicts, warning } from "../problem.ts";
import type { Reason } from "../reason.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

export function detectClosedRoutes(
  service: Service,
  facts: SwarmFacts,
): Verdicts<"authenticator-unavailable"> {
  const routes = routesOf(inForce(facts.state, service).spec);
  if (routes.every(({ forwardAuth }) => forwardAuth === undefined)) return [];
  const { state, wholeState = state } = facts;
  const served = Map.groupBy(
    wholeState
      .find("service", { by: "all" })
      .flatMap((owner) =>
        routesOf(inForce(wholeState, owner).spec).map((route) => ({ owner, route })),
      ),
    ({ route }) => routeKey(route),
  );
  const closed = [...Map.groupBy(routes, ({ forwardAuth }) => forwardAuth)].flatMap(
    ([address, guarded]) => {
      const reason =
        address === undefined ? undefined : explain(address, served.get(address)?.[0], facts);
      return reason === undefined ? [] : { keys: guarded.map(routeKey), reason };
    },
  );
  if (closed[0] === undefined) return [];
  const name = serviceName(service);
  const title = `The gateway admits nobody to ${nameSome(closed.flatMap(({ keys }) => keys))}`;
  const found = warning("authenticator-unavailable", "service", name, title, closed[0].reason);
  return [{ ...found, severity: "error", reasons: closed.map(({ reason }) => reason) }];
}

function explain(
  address: string,
  found: { readonly owner: Service; readonly route: Route } | undefined,
  { state, wholeState = state }: SwarmFacts,
): Reason | undefined {
  const fault = findAuthenticatorFault(address, found?.route);
  if (found === undefined || fault !== undefined) return fault;
  const tasks = wholeState.find("task", { by: "service", serviceId: found.owner.id });
  if (tasks.some((task) => isWanted(task) && isAvailable(task.status))) return undefined;
  if (state.get("service", found.owner.id) === undefined) {
    const why = `its authenticator ${address} has no healthy task`;
    return { why, remedy: "ask an administrator to start or repair it" };
  }
  const why = `its authenticator, service ${serviceName(found.owner)}, has no healthy task`;
  return { why, remedy: "start or repair that service" };
}
