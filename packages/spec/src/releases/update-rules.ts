// The order and the failure action of a service's updates, where safe updates fill in what the spec does not state.
// The protocol's zero values are `stop-first` and `pause`, so a config counts as stated unless a marker says otherwise.

import type { ClusterSpec, Mount, Service, ServiceSpec, UpdateConfig } from "@swarmkit/proto/types";
import { dependenciesOf } from "../dependencies.ts";
import { routesOf } from "../gateway/routes.ts";
import { readLabel, serviceMarkers } from "../labels.ts";
import { isRemoteVolume, listDataMounts } from "../local-data/local-volumes.ts";
import { roleOf } from "../local-data/protection.ts";
import { listMembers } from "../pods/members.ts";
import { devicesPolicy } from "../policies/container-policies.ts";
import { readSetting, safeUpdatesRow } from "../policies/defaults.ts";
import { isPolicySet, readPolicy } from "../policies/policy.ts";
import { canaryPolicy } from "../policies/release-policies.ts";
import { readTaskPolicy } from "../policies/task-policies.ts";
import { isJob } from "../service-mode.ts";
import { stackOf } from "../stack/labels.ts";
import type { SwarmState } from "../swarm-state.ts";

const settings = ["failure-action", "order", "rollback-order"] as const;

const devicePath = /^\/dev(?!\/(log|null|u?random|shm)\b)(\/|$)/;

export type UpdateSetting = (typeof settings)[number];

/** A config as its author wrote it, before any default is filled in. */
type Written = { readonly order?: unknown; readonly failureAction?: unknown } | undefined;

export type StatedConfig = Omit<UpdateConfig, "order" | "failureAction"> & {
  readonly [Key in "order" | "failureAction"]: UpdateConfig[Key] | undefined;
};

interface Versions {
  readonly spec: ServiceSpec;
  readonly previousSpec?: ServiceSpec | undefined;
}

export function hasSafeUpdates(spec: ServiceSpec, cluster: ClusterSpec | undefined): boolean {
  return !isJob(spec) && readSetting(safeUpdatesRow, spec, cluster);
}

export function listOmitted(update: Written, rollback: Written): readonly UpdateSetting[] {
  const values = [update?.failureAction, update?.order, rollback?.order];
  return settings.filter((_, index) => values[index] === undefined);
}

/** Any other value than the zero value is stated, even by a client that does not know the marker. */
export function listUnstated(spec: ServiceSpec): readonly UpdateSetting[] {
  const marked = readLabel(spec.annotations.labels, serviceMarkers.unstated)?.split(",") ?? [];
  const { rollback, update } = spec;
  const isOpen: Readonly<Record<UpdateSetting, boolean>> = {
    "failure-action": update?.failureAction === "PAUSE",
    order: update?.order === "STOP_FIRST",
    "rollback-order": rollback?.order === "STOP_FIRST",
  };
  const omitted = listOmitted(update, rollback);
  return settings.filter((it) => omitted.includes(it) || (isOpen[it] && marked.includes(it)));
}

/** For formats that can omit a setting, so that it is still unstated when a client sends the spec back. */
export function toStatedConfigs(
  spec: ServiceSpec,
): Readonly<Record<"update" | "rollback", StatedConfig | undefined>> {
  const { rollback, update } = spec;
  const unstated = listUnstated(spec);
  const stated = <T>(setting: UpdateSetting, value: T): T | undefined =>
    unstated.includes(setting) ? undefined : value;
  return {
    update: update && {
      ...update,
      order: stated("order", update.order),
      failureAction: stated("failure-action", update.failureAction),
    },
    rollback: rollback && { ...rollback, order: stated("rollback-order", rollback.order) },
  };
}

/** Only a service with safe updates gets the marker, because the leaders of earlier releases refuse it. */
export function withUnstated(
  spec: ServiceSpec,
  unstated: readonly UpdateSetting[],
  cluster: ClusterSpec | undefined,
): ServiceSpec {
  const { [serviceMarkers.unstated]: _, ...others } = spec.annotations.labels;
  const evident = listOmitted(spec.update, spec.rollback);
  const marked = unstated.filter((it) => !evident.includes(it)).join(",");
  const isMarked = marked !== "" && hasSafeUpdates(spec, cluster);
  const labels = isMarked ? { ...others, [serviceMarkers.unstated]: marked } : others;
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

/** The new version may have migrated the data, so only the user can decide to return to the previous one. */
export function findFailureAction(
  service: Versions,
  cluster: ClusterSpec | undefined,
): UpdateConfig["failureAction"] {
  const { spec } = service;
  if (!isChosen("failure-action", spec, cluster)) return spec.update?.failureAction ?? "PAUSE";
  return listVersions(service).some((it) => listWrites(it).length > 0) ? "PAUSE" : "ROLLBACK";
}

/** `preferred` is a start-first that the swarm has chosen, which yields if there is no room for both tasks. */
export function findOrder(
  service: Versions,
  cluster: ClusterSpec | undefined,
  isRollback: boolean,
  isCalled: () => boolean = () => false,
): UpdateConfig["order"] | "preferred" {
  const { spec } = service;
  if (isRollback && !isChosen("rollback-order", spec, cluster))
    return spec.rollback?.order ?? "STOP_FIRST";
  if (!isChosen("order", spec, cluster)) return spec.update?.order ?? "STOP_FIRST";
  const versions = listVersions(service);
  // A service without traffic may be a scheduler or a consumer that must never run twice.
  const startsFirst = versions.every(canRunTwice) && (versions.some(isExposed) || isCalled());
  return startsFirst ? "preferred" : "STOP_FIRST";
}

/** Whether another service of its stack depends on it while it runs, as a proxy does on an API. */
export function hasClients(state: SwarmState, service: Service): boolean {
  const stack = stackOf(service);
  if (stack === undefined) return false;
  return state.find("service", { by: "name-prefix", prefix: `${stack}_` }).some(({ spec }) => {
    const condition = dependenciesOf(spec).get(service.spec.annotations.name);
    return condition !== undefined && condition !== "completed";
  });
}

function isChosen(
  setting: UpdateSetting,
  spec: ServiceSpec,
  cluster: ClusterSpec | undefined,
): boolean {
  return hasSafeUpdates(spec, cluster) && listUnstated(spec).includes(setting);
}

function listVersions({ previousSpec, spec }: Versions): readonly ServiceSpec[] {
  return previousSpec === undefined ? [spec] : [spec, previousSpec];
}

function isExposed(spec: ServiceSpec): boolean {
  return routesOf(spec).length > 0 || Boolean(spec.endpoint?.ports.length);
}

function canRunTwice(spec: ServiceSpec): boolean {
  return (
    !spec.endpoint?.ports.some(({ publishMode }) => publishMode === "HOST") &&
    !usesDevice(spec) &&
    listWrites(spec).every((it) => roleOf(spec, it) === "shared")
  );
}

/** A serial port or a raw disk takes one user at a time. A member of a pod has its policies in its container's labels. */
function usesDevice(spec: ServiceSpec): boolean {
  return (
    isPolicySet(devicesPolicy, spec) ||
    listMembers(spec.task).some(
      ({ spec: { container } }) =>
        container !== undefined &&
        (readTaskPolicy(devicesPolicy, container).length > 0 ||
          container.mounts.some(({ source, type }) => type === "BIND" && devicePath.test(source))),
    )
  );
}

export function listWrites(spec: ServiceSpec): readonly Mount[] {
  const remote = (spec.task.container?.mounts ?? [])
    .filter((it) => it.type === "CLUSTER" || isRemoteVolume(it))
    .filter((it) => !it.readonly && roleOf(spec, it) !== "scratch");
  return [...listDataMounts(spec, true), ...remote];
}

/** Zero if the spec asks for none. */
export function countCanaries(spec: ServiceSpec, replicas: number): number {
  const { amount, isPercent } = readPolicy(canaryPolicy, spec);
  return isPercent ? Math.ceil((replicas * amount) / 100) : amount;
}
