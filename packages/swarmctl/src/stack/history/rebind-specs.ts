// Points the specs of a revision at the objects that the swarm has now.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { replaceIds } from "@swarmkit/spec/deployments";
import { hostPathOf, type StackHome } from "@swarmkit/spec/directories";
import { placeholderId } from "@swarmkit/spec/stack";
import { withHostPath } from "../home/relative-mounts.ts";
import { byName, nameOf, type Present } from "../present.ts";

/** A deployment is recorded before it creates its networks, secrets and configs, so its specs have placeholders. */
export function resolvePlaceholders(
  specs: readonly ServiceSpec[],
  { configs, networks, secrets }: Present,
): readonly ServiceSpec[] {
  const kinds = Object.entries({ config: configs, network: networks, secret: secrets });
  const ids = kinds.flatMap(([kind, objects]) =>
    objects.map((object) => [placeholderId(kind, nameOf(object)), object.id] as const),
  );
  return replaceIds(specs, new Map(ids));
}

/** A network that was recreated is still the same network. A secret or config with the same name may have other data. */
export function followNetworks(
  specs: readonly ServiceSpec[],
  names: Readonly<Record<string, string>>,
  { networks }: Present,
): readonly ServiceSpec[] {
  const current = byName(networks);
  const ids = Object.entries(names).map(([id, name]) => [id, current.get(name)?.id ?? id] as const);
  return replaceIds(specs, new Map(ids));
}

/** A rollback does not move the home back, because the current data is in the new one. */
export function followHome(spec: ServiceSpec, home: StackHome | undefined): ServiceSpec {
  const { container } = spec.task;
  if (container === undefined || home === undefined) return spec;
  const mounts = container.mounts.map((mount) => {
    const path = home.movedPaths.get(hostPathOf(mount));
    return path === undefined ? mount : withHostPath(mount, path);
  });
  return { ...spec, task: { ...spec.task, container: { ...container, mounts } } };
}
