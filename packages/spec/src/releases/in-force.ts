// Says which spec is in force. `service.spec` is only the newest one, which a hook or a canary may still be holding.
// The services that these functions return are for reading, and must never be stored.

import type { Resource, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { withCurrentCredentials } from "../pods/updates.ts";
import { isGlobal } from "../service-mode.ts";
import { findResource, type SwarmState } from "../swarm-state.ts";
import { isUpdatePaused, isUpdateUnderWay } from "../update-state.ts";
import { isSafeUpdateStalled, isUnreached, type Place } from "./failed-update.ts";
import { type HoldRecord, holdRecords } from "./holds.ts";
import { addNetworks, mergeSpecs, networksOf, withNetworks } from "./merge-specs.ts";
import { readSpecPayload } from "./versions.ts";

export interface InForce {
  readonly hold: HoldRecord | undefined;
  /** For the service as a whole: its networks, ports, routes, replica count and policies. */
  readonly whole: Service;
  /** For the instances that the update may replace. */
  readonly newest: Service;
  /** For all other instances. Undefined if nothing holds the update. */
  readonly pinned: Service | undefined;
}

/** A plan asks once for each of up to 100,000 instances. */
const cache = new WeakMap<Service, { readonly resource: Resource; readonly inForce: InForce }>();
/** The stored service behind each `whole`, whose own spec no longer tells the versions apart. */
const origins = new WeakMap<Service, Service>();

/**
 * - Until the hook has succeeded, the service has the settings from before the update.
 * - During a canary it also has the networks, ports and routes of the new version, and the higher replica count.
 * - After that it has the new settings, and keeps its old networks until the update is complete.
 */
export function findInForce(view: SwarmState, given: Service): InForce {
  const service = origins.get(given) ?? given;
  if (!isUpdateUnderWay(service) && !isUpdatePaused(service))
    return { hold: undefined, whole: service, newest: service, pinned: undefined };
  const resource = findResource(view, holdRecords, service.id);
  if (resource === undefined) return decide(view, service, undefined);
  const known = cache.get(service);
  if (known?.resource === resource) return known.inForce;
  const inForce = decide(view, service, resource);
  cache.set(service, { resource, inForce });
  origins.set(inForce.whole, service);
  return inForce;
}

/** Returns the service with the settings that apply to it as a whole. */
export function inForce(view: SwarmState, service: Service): Service {
  return findInForce(view, service).whole;
}

/** Whether a hold keeps the instance on the previous version. */
export function isPinned(view: SwarmState, service: Service, place: Place): boolean {
  const { hold } = findInForce(view, service);
  return hold !== undefined && !canaryKeys(hold).has(canaryKey(service, place));
}

/** Returns the service as it applies to one instance, whose next task is created from it. */
export function findVersionFor(view: SwarmState, service: Service, place: Place): Service {
  const { newest, pinned } = findInForce(view, service);
  if (pinned !== undefined) return isPinned(view, service, place) ? pinned : newest;
  if (!isSafeUpdateStalled(view, newest)) return newest;
  const proven = toProven(newest, newest.spec.replicated);
  return isUnreached(view, proven, place) ? proven : newest;
}

/** Returns the service of a task or a slot as it applies to that instance, or undefined if it was removed. */
export function findServiceOf(
  view: SwarmState,
  { serviceId, slot, nodeId = "" }: Pick<Task, "serviceId" | "slot"> & Partial<Place>,
): Service | undefined {
  const service = view.get("service", serviceId);
  return service && findVersionFor(view, service, { slot, nodeId });
}

/** Returns the versions that may have tasks. */
export function listVersions(view: SwarmState, service: Service): readonly Service[] {
  const { hold, newest, pinned } = findInForce(view, service);
  if (pinned === undefined) return [newest];
  return hold?.stage === "hook" ? [pinned] : [pinned, newest];
}

/** Ignores the record if a leader without holds has updated the service since, because that update was not held. */
function readHold(service: Service, resource: Resource | undefined): HoldRecord | undefined {
  const { specVersion, updateStatus } = service;
  if (updateStatus?.state !== "PAUSED" && updateStatus?.state !== "UPDATING") return undefined;
  const hold = resource && holdRecords.read(resource);
  return hold?.specIndex === (specVersion?.index ?? 0) ? hold : undefined;
}

function decide(view: SwarmState, service: Service, resource: Resource | undefined): InForce {
  const { spec, previousSpec: proven = spec } = service;
  const hold = readHold(service, resource);
  const isWaiting = hold !== undefined && hold.stage !== "rollout";
  // Release 0.3.0 stored no settings, and applied the new ones at once.
  const stored = isWaiting ? readSpecPayload(resource?.payload) : undefined;
  const networks = networksOf(stored ?? proven).filter(({ target }) => view.get("network", target));
  const base = stored && withNetworks({ ...stored, task: proven.task }, networks);
  const whole =
    base === undefined
      ? addNetworks(spec, networks)
      : hold?.stage === "hook"
        ? base
        : mergeSpecs(base, spec);
  const withSpec = (other: ServiceSpec): Service =>
    other === spec ? service : { ...service, spec: other };
  if (hold === undefined)
    return { hold, whole: withSpec(whole), newest: service, pinned: undefined };
  const { replicated } = whole;
  const pinned = toProven(service, replicated, base);
  return { hold, whole: withSpec(whole), newest: withSpec({ ...spec, replicated }), pinned };
}

function toProven(
  service: Service,
  replicated: ServiceSpec["replicated"],
  base?: ServiceSpec,
): Service {
  const { spec, previousSpec: proven = spec } = service;
  const { annotations } = base ?? proven;
  return {
    ...service,
    spec: { ...withCurrentCredentials(proven, [spec]), annotations, replicated },
    specVersion: service.previousSpecVersion,
  };
}

/** Identifies a slot or, for a global service, a node in a hold's list of canaries. */
export function canaryKey(
  { spec }: Service,
  { nodeId, slot }: Pick<Task, "nodeId" | "slot">,
): string {
  return isGlobal(spec) ? nodeId : String(slot);
}

/** The last list that was split. A plan asks about each of up to 100,000 instances in turn. */
let parsed = { text: "", keys: new Set<string>() };

export function canaryKeys({ canaries }: HoldRecord): ReadonlySet<string> {
  if (parsed.text !== canaries) {
    parsed = { text: canaries, keys: new Set(canaries === "" ? [] : canaries.split(",")) };
  }
  return parsed.keys;
}
