// Finds the restricted routes that a deployment would open while it moves them to another service.
import type { Problems } from "@swarmkit/spec/compose";
import { type Route, routeKey, routesOf } from "@swarmkit/spec/gateway";
import { nameOf, type Present } from "./present.ts";
import type { ServiceStep } from "./service-plan.ts";

/** Between two owners a route does not exist, and its requests go to the next shorter path of its host. */
export function checkRouteMoves(
  steps: readonly ServiceStep[],
  { services }: Present,
  problems: Pick<Problems, "cannot">,
): void {
  const present = services.flatMap((service) =>
    routesOf(service.spec).map((route) => ({ route, owner: nameOf(service) })),
  );
  const changed = steps.filter((step) => step.kind !== "keep");
  const all = [
    ...present.map(({ route }) => route),
    ...changed.flatMap(({ spec }) => routesOf(spec)),
  ];
  for (const { kind, spec, wanted } of changed) {
    for (const route of routesOf(spec).filter((it) => restrictionsOf(it) !== "")) {
      const old = present.find((it) => routeKey(it.route) === routeKey(route));
      if (old === undefined || (old.owner === wanted.name && kind !== "replace")) continue;
      const shorter = all.find((it) => isFallback(it, old.route));
      if (shorter === undefined) continue;
      problems.cannot(wanted.place, {
        what: `services.${wanted.key} takes over the restricted route ${routeKey(route)}`,
        why: `while it moves, route ${routeKey(shorter)} would serve its requests without that restriction`,
        remedy: `first deploy the same options on ${routeKey(shorter)}, and remove them after the move`,
      });
    }
  }
}

function isFallback(shorter: Route, route: Route): boolean {
  const isShorter = shorter.host === route.host && route.path.startsWith(`${shorter.path}/`);
  const isOpener = ![restrictionsOf(shorter), ""].includes(restrictionsOf(route));
  return isShorter && isOpener && shorter.redirect === undefined;
}

function restrictionsOf({ allow = [], auth }: Route): string {
  return [...allow, ...(auth === undefined ? [] : [auth])].join();
}
