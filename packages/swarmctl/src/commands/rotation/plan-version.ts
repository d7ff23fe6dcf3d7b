// Plans the next version of a config or secret, and the service updates that switch to it.
import type {
  ConfigSpec,
  DeepPartial,
  SecretSpec,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { isJob, isUpdatePaused } from "@swarmkit/spec";
import { otherMarkers } from "@swarmkit/spec/labels";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  canaryPolicy,
  findHoldReason,
  type HoldReason,
  ownerIdOf,
  pinPolicy,
} from "@swarmkit/spec/releases";
import { numberOf, seriesOf, stackOf } from "@swarmkit/spec/stack";
import { findChanges } from "../../operations/diff/find-changes.ts";
import {
  contentLabel,
  type DataKind,
  type DataObject,
  listDataIds,
  type WantedData,
} from "../../stack/plan/data-plan.ts";
import type { FileObject } from "../../stack/plan/service-plan.ts";
import { nameOf } from "../../stack/present.ts";

/** Versions that are kept although nothing uses them, so that `service rollback --to` can return to them. */
const versionsKept = 3;

export interface Series {
  readonly kind: DataKind;
  readonly name: string;
  readonly newest: DataObject;
  /** No deployment removes its versions. */
  readonly isManual: boolean;
  /** Newest first. */
  readonly versions: readonly DataObject[];
}

export interface User {
  readonly service: Service;
  /** Why the service stays at its version. Undefined if it is updated. */
  readonly exemption: string | undefined;
  /** Whether the exemption is an unfinished update, which the user must resolve before the service can switch. */
  readonly isBlocked: boolean;
}

export function findSeries(
  kind: DataKind,
  objects: readonly DataObject[],
  member: DataObject,
  manualIds: ReadonlySet<string>,
): Series {
  const name = seriesOf(member);
  const versions = objects
    .filter((object) => seriesOf(object) === name)
    .sort(
      (left, right) =>
        numberOf(right) - numberOf(left) || right.meta.version.index - left.meta.version.index,
    );
  const isManual = stackOf(member) === undefined || manualIds.has(member.id);
  return { kind, name, isManual, newest: versions[0] ?? member, versions };
}

/** The new version inherits the labels and the template driver. A stack's files decide which of its versions is current. */
export function toWantedData(
  { isManual, kind, name, newest }: Series,
  data: Uint8Array,
): WantedData {
  const { [contentLabel]: _, ...inherited } = newest.spec.annotations.labels;
  const numbering = {
    [otherMarkers.series]: name,
    [otherMarkers.seriesNumber]: String(numberOf(newest) + 1),
  };
  const labels = isManual || numberOf(newest) > 1 ? { ...inherited, ...numbering } : inherited;
  const spec: DeepPartial<SecretSpec & ConfigSpec> = {
    annotations: { labels },
    templating: newest.spec.templating,
  };
  return { kind, name, isNamed: false, spec, data };
}

/** Returns the services that use another version than `targetId`. */
export function findUsers(
  series: Series,
  services: readonly Service[],
  targetId: string,
): readonly User[] {
  const others = new Set(series.versions.map(({ id }) => id).filter((id) => id !== targetId));
  const names = [series.name, ...series.versions.map(nameOf)];
  const usesOther = (spec: ServiceSpec | undefined): boolean =>
    listDataIds(spec).some((id) => others.has(id));
  const isHeld = (service: Service): boolean =>
    isUpdatePaused(service) && usesOther(service.previousSpec);
  return services
    .filter(
      (service) =>
        ownerIdOf(service.spec) === undefined && (usesOther(service.spec) || isHeld(service)),
    )
    .map((service) => {
      const exempt = (exemption: string | undefined): User => ({
        service,
        exemption,
        isBlocked: false,
      });
      if (isJob(service.spec)) return exempt("a job, which an update would run again");
      if (readPolicy(pinPolicy, service.spec).some((pin) => names.includes(pin)))
        return exempt("pinned");
      const isSwitched = !usesOther(service.spec);
      const obstacle = findObstacle(service, series, isSwitched);
      if (obstacle !== undefined) return { service, exemption: obstacle, isBlocked: true };
      return exempt(
        isSwitched
          ? "its update is held at its canaries, so the other tasks still use an earlier version"
          : undefined,
      );
    });
}

const obstacles: Readonly<Record<HoldReason, string>> = {
  hook: "its update is waiting for the pre-deploy hook",
  "hook-failed": "its pre-deploy hook has failed",
  staged: "its update is waiting for the deployment of its stack",
  promotion: "its update is held at its canaries",
  "canary-failed": "a canary of its update has failed",
  paused: "its update was paused by the user",
};

/** Any new spec ends a pause and runs the hook again, and would so release a version that nobody has asked for here. */
function findObstacle(service: Service, series: Series, isSwitched: boolean): string | undefined {
  if (!isUpdatePaused(service)) return undefined;
  const reason = findHoldReason(service);
  // The new version is held at the same canaries, unless the setting has been removed since.
  if (reason === "promotion" && (isSwitched || readPolicy(canaryPolicy, service.spec).amount > 0))
    return undefined;
  const hasFailed = reason === undefined || reason === "hook-failed" || reason === "canary-failed";
  // Other data replaces everything that has failed, so it is the fix.
  if (hasFailed && !isSwitched && isOnlyRotation(service, series)) return undefined;
  return reason === undefined ? "its update was paused by a failure" : obstacles[reason];
}

/** Whether the unfinished update changes nothing but the version of this series. */
function isOnlyRotation({ previousSpec, spec }: Service, series: Series): boolean {
  if (previousSpec === undefined) return false;
  const before = { ...previousSpec, replicated: spec.replicated };
  const neutral = (one: ServiceSpec): ServiceSpec =>
    switchVersion(one, series, { id: "", name: "" });
  return (
    findChanges(before, spec).fields.length > 0 &&
    findChanges(neutral(before), neutral(spec)).fields.length === 0
  );
}

/** Keeps the file name, owner and mode of each reference. */
export function switchVersion(
  spec: ServiceSpec,
  { versions }: Series,
  target: FileObject,
): ServiceSpec {
  const { container } = spec.task;
  if (container === undefined) return spec;
  const isVersion = (id: string | undefined): boolean =>
    versions.some((version) => version.id === id);
  const secrets = container.secrets.map((one) =>
    isVersion(one.secretId) ? { ...one, secretId: target.id, secretName: target.name } : one,
  );
  const configs = container.configs.map((one) =>
    isVersion(one.configId) ? { ...one, configId: target.id, configName: target.name } : one,
  );
  const { privileges: old } = container;
  const privileges =
    old && isVersion(old.credentialSpec?.config)
      ? { ...old, credentialSpec: { config: target.id } }
      : old;
  return {
    ...spec,
    task: { ...spec.task, container: { ...container, secrets, configs, privileges } },
  };
}

/** The first version stays, because other clients look it up by the series' name. A stack removes its own versions. */
export function findObsolete(
  series: Series,
  services: readonly Service[],
  targetId: string,
): readonly DataObject[] {
  if (!series.isManual) return [];
  const used = new Set(
    services.flatMap(({ previousSpec, spec }) => [spec, previousSpec].flatMap(listDataIds)),
  );
  return series.versions
    .filter(({ id }) => id !== targetId)
    .slice(versionsKept - 1)
    .filter((version) => !used.has(version.id) && nameOf(version) !== series.name);
}
