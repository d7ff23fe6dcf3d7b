// Finds the routes that admit nobody, because their authenticator cannot answer.
import type { Service } from "@swarmkit/proto/types";
import { findAuthenticatorFault } from "../gateway/authenticators.ts";
import { routesOf } from "../gateway/routes.ts";
import { isAvailable } from "../health.ts";
import { isWanted } from "../liveness.ts";
import { routeKey } from "../policies/routes-type.ts";
import { inForce } from "../releases/in-force.ts";
import { nameSome } from "../text/index.ts";
import { serviceName } from "../text/names.ts";
import { type Verdicts, warning } from "./problem.ts";
import type { Reason } from "./reason.ts";
import type { SwarmFacts } from "./swarm-facts.ts";

export function detectClosedRoutes(
  service: Service,
  facts: SwarmFacts,
): Verdicts<"authenticator-unavailable"> {
  const routes = routesOf(inForce(facts.state, service).spec);
  const closed = [...Map.groupBy(routes, ({ forwardAuth }) => forwardAuth)].flatMap(
    ([address, guarded]) => {
      const reason = address === undefined ? undefined : explain(address, facts);
      return reason === undefined ? [] : { keys: guarded.map(routeKey), reason };
    },
  );
  if (closed[0] === undefined) return [];
  const name = serviceName(service);
  const title = `The gateway admits nobody to ${nameSome(closed.flatMap(({ keys }) => keys))}`;
  const found = warning("authenticator-unavailable", "service", name, title, closed[0].reason);
  return [{ ...found, severity: "error", reasons: closed.map(({ reason }) => reason) }];
}

function explain(address: string, { isPartial, state }: SwarmFacts): Reason | undefined {
  const [found] = state.find("service", { by: "all" }).flatMap((service) =>
    routesOf(inForce(state, service).spec)
      .filter((route) => routeKey(route) === address)
      .map((route) => ({ route, service })),
  );
  if (found === undefined && isPartial) {
    const why = `the authenticator ${address} is not a route of your stacks, and may be missing or down`;
    return { why, remedy: "check forward-auth, or ask an administrator" };
  }
  const fault = findAuthenticatorFault(address, found?.route);
  if (found === undefined || fault !== undefined) return fault;
  const tasks = state.find("task", { by: "service", serviceId: found.service.id });
  if (tasks.some((task) => isWanted(task) && isAvailable(task.status))) return undefined;
  const why = `its authenticator, service ${serviceName(found.service)}, has no healthy task`;
  return { why, remedy: "start or repair that service" };
}
