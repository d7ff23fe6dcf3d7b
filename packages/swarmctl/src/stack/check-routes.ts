// Finds the restricted routes that a deployment or a rollback would open while it moves them to another service.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import type { Problems } from "@swarmkit/spec/compose";
import { type Route, routeKey, routesOf } from "@swarmkit/spec/gateway";
import { nameOf, type Present } from "./present.ts";
import type { ServiceStep } from "./service-plan.ts";

interface Write {
  readonly kind: "create" | "update" | "replace";
  readonly spec: ServiceSpec;
}

interface OpenedRoute<Step> {
  readonly step: Step;
  readonly route: string;
  /** The route that would serve its requests. */
  readonly shorter: string;
}

export function checkRouteMoves(
  steps: readonly ServiceStep[],
  { services }: Present,
  problems: Pick<Problems, "cannot">,
): void {
  const changed = steps.filter((step) => step.kind !== "keep");
  for (const { step, route, shorter } of findOpenedRoutes(changed, services)) {
    problems.cannot(step.wanted.place, {
      what: `services.${step.wanted.key} takes over the restricted route ${route}`,
      why: `while it moves, route ${shorter} would serve its requests without that restriction`,
      remedy: `first deploy the same options on ${shorter}, and remove them after the move`,
    });
  }
}

/** Between two owners a route does not exist, and its requests go to the next shorter path of its host. */
export function findOpenedRoutes<Step extends Write>(
  steps: readonly Step[],
  services: readonly Service[],
): readonly OpenedRoute<Step>[] {
  const present = services.flatMap((service) =>
    routesOf(service.spec).map((route) => ({ route, owner: nameOf(service) })),
  );
  const all = [...services, ...steps].flatMap(({ spec }) => routesOf(spec));
  return steps.flatMap((step) =>
    routesOf(step.spec).flatMap((route) => {
      const old = present.find((it) => routeKey(it.route) === routeKey(route));
      if (old === undefined || restrictionsOf(route) === "") return [];
      if (old.owner === nameOf(step) && step.kind === "update") return [];
      const shorter = all.find((it) => isFallback(it, old.route));
      return shorter ? [{ step, route: routeKey(route), shorter: routeKey(shorter) }] : [];
    }),
  );
}

function isFallback(shorter: Route, route: Route): boolean {
  const isShorter = shorter.host === route.host && route.path.startsWith(`${shorter.path}/`);
  const isOpener = ![restrictionsOf(shorter), ""].includes(restrictionsOf(route));
  return isShorter && isOpener && shorter.redirect === undefined;
}

function restrictionsOf({ allow = [], auth }: Route): string {
  return [...allow, ...(auth === undefined ? [] : [auth])].join();
}
