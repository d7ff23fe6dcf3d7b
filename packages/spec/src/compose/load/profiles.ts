// Compose profiles: services that are enabled only when one of their profiles is active.

import type { ComposeProject } from "../model/file.ts";
import type { ComposeService } from "../model/service.ts";
import { keepOrigin, placeOf } from "../shape/origin.ts";
import type { Problems } from "../source/problems.ts";

/** Returns the project without the services of inactive profiles. */
export function selectServices(
  project: ComposeProject,
  profiles: readonly string[],
  problems: Problems,
): ComposeProject {
  const isActive = ({ profiles: own = [] }: ComposeService): boolean =>
    own.length === 0 || profiles.includes("*") || own.some((profile) => profiles.includes(profile));
  const { services: all } = project;
  const known = new Set([...all.values()].flatMap(({ profiles: own = [] }) => own));
  for (const profile of profiles.filter((one) => one !== "" && one !== "*" && !known.has(one))) {
    problems.warn(undefined, {
      what: `profile ${profile} has no effect`,
      why: "no service uses it",
      remedy:
        known.size === 0 ? "remove it" : `the available profiles are ${[...known].join(", ")}`,
    });
  }
  const active = new Map([...all].filter(([, service]) => isActive(service)));
  const services = new Map<string, ComposeService>();
  for (const [name, service] of active) {
    const { depends_on } = service;
    const left = [...(depends_on ?? [])].filter(([other]) => all.has(other) && !active.has(other));
    for (const [other, { required }] of left) {
      if (!required) continue;
      const own = all.get(other)?.profiles ?? [];
      problems.refuse(placeOf(depends_on, other) ?? placeOf(service, "depends_on"), {
        what: `services.${name} cannot be used`,
        why: `it depends on ${other}, which is enabled only with profile ${own.join(" or ")}`,
        remedy: `enable it with --profile ${own[0]}, or set required: false`,
      });
    }
    if (left.length === 0 || depends_on === undefined) services.set(name, service);
    else {
      const kept = new Map([...depends_on].filter(([other]) => active.has(other)));
      const changed = { ...service, depends_on: keepOrigin(depends_on, kept) };
      services.set(name, keepOrigin(service, changed));
    }
  }
  return { ...project, services: keepOrigin(all, services) };
}
