// Checks whether tasks of a service's previous spec could start. Objects that only that spec references may have been
// removed, and another service may have taken its ports or routes.

import type { ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { needsIngress, nodeMatches, parseConstraints, wantedNetworks } from "@swarmkit/spec";
import { reviewChanges, toIntent } from "@swarmkit/spec/admission";
import { routeKey } from "@swarmkit/spec/gateway";
import { findSecondWriter } from "../../local-data/second-writers.ts";
import { taskReferences } from "../../model/task-references.ts";
import { clusterMounts, isGroup, sourcesOf } from "../../model/volume-sources.ts";
import { findRouteConflict } from "../../routes/gateway.ts";
import { findIngress } from "../../store/find-ingress.ts";
import { findPortConflict } from "../../store/find-port-conflict.ts";
import type { ReadView } from "../../store/types.ts";

/** Constraint keys that pin a service to one node. */
const nodeKeys: ReadonlySet<string> = new Set(["node.id", "node.hostname"]);

/** Returns the reason for the update's status message, or undefined if the service can roll back to `spec`. */
export function findRollbackObstacle(
  view: ReadView,
  serviceId: string,
  spec: ServiceSpec,
): string | undefined {
  const missing =
    findMissingNetwork(view, spec) ??
    findMissingFile(view, spec.task) ??
    findMissingVolume(view, spec.task) ??
    findMissingNode(view, spec.task);
  if (missing !== undefined) return `${missing} has been removed`;
  const [finding] = reviewChanges(view, [{ updateService: { serviceId, rollback: "PREVIOUS" } }], {
    // The service has asked for this rollback, and what the failed version has written becomes an old copy.
    intent: toIntent({
      acceptedCodes: ["dropped-directory", "dropped-volume", "reverted-password"],
    }),
    skipsWarnings: true,
  });
  if (finding?.severity === "error") return finding.reason;
  const route = findRouteConflict(view, serviceId, spec);
  if (route !== undefined) {
    return `route ${routeKey(route)} belongs to service ${route.service.spec.annotations.name}`;
  }
  const conflict = findPortConflict(spec.endpoint, view, serviceId);
  if (conflict === undefined) return findSecondWriter(view, serviceId, spec);
  const { port, owner } = conflict;
  return `port ${port.publishedPort} is in use by service ${owner.spec.annotations.name}`;
}

function findMissingNetwork(view: ReadView, spec: ServiceSpec): string | undefined {
  if (needsIngress(spec.endpoint) && findIngress(view) === undefined) return "the ingress network";
  const network = wantedNetworks(spec.task, spec).find(
    ({ target }) => view.get("network", target) === undefined,
  );
  return network && `network ${network.target}`;
}

function findMissingFile(view: ReadView, spec: TaskSpec): string | undefined {
  const { secrets, configs } = taskReferences({ spec });
  const secret = secrets.find(({ secretId }) => view.get("secret", secretId) === undefined);
  if (secret !== undefined) return `secret ${secret.secretName}`;
  const config = configs.find(({ configId }) => view.get("config", configId) === undefined);
  return config && `config ${config.configName}`;
}

/** A volume that is being deleted counts as missing. A paused or drained one does not, since it can be reactivated. */
function findMissingVolume(view: ReadView, spec: TaskSpec): string | undefined {
  const volumes = view.find("volume", { by: "all" }).filter(({ pendingDelete }) => !pendingDelete);
  const sources = new Set(volumes.flatMap(sourcesOf));
  const source = clusterMounts({ spec }).find((mount) => !sources.has(mount.source))?.source;
  if (source === undefined) return undefined;
  return isGroup(source) ? `every volume in ${source}` : `volume ${source}`;
}

function findMissingNode(view: ReadView, { placement }: TaskSpec): string | undefined {
  const parsed = parseConstraints(placement?.constraints ?? []);
  if (!parsed.ok) return undefined;
  const pin = parsed.constraints
    .filter(({ key, operator }) => operator === "==" && nodeKeys.has(key.toLowerCase()))
    .find((pin) => !view.find("node", { by: "all" }).some((node) => nodeMatches([pin], node)));
  return pin && `node ${pin.value}`;
}
