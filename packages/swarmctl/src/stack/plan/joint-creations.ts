// Finds the creations that a deployment can make in one transaction. The leader replaces the placeholder IDs in a
// service's spec with those of the objects that the transaction has created before it.

import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, PlannedChange } from "@swarmkit/proto/types";
import type { StackService } from "@swarmkit/spec/compose";
import { otherMarkers } from "@swarmkit/spec/labels";
import type { Changes, ObjectChange, ServiceChange } from "./list-changes.ts";
import { groupServices } from "./service-groups.ts";

/** Each request also writes a few records, and SwarmKit puts at most 200 objects in a Raft entry. */
export const jointCreationsMax = 32;
/** A third of a Raft entry, which also has a copy of each service's spec in its history. */
const jointBytesMax: number = 512 * 1024;

export interface JointCreations {
  readonly objects: readonly ObjectChange[];
  readonly services: readonly ServiceChange[];
}

/**
 * Returns the changes up to the first one that is no creation, has to wait, or exceeds a limit. `wanted` are the services
 * that may be written now, in dependency order.
 */
export function findJointCreations(
  changes: Changes,
  wanted: readonly StackService[],
  hasToWait: (service: StackService) => boolean,
): JointCreations {
  const objects: ObjectChange[] = [];
  const services: ServiceChange[] = [];
  let bytes = 0;
  const fits = (request: DeepPartial<PlannedChange>): boolean => {
    const codec = getCodec("PlannedChange");
    bytes += codec.encode(codec.create(request)).length;
    return objects.length + services.length < jointCreationsMax && bytes <= jointBytesMax;
  };
  for (const change of changes.objects) {
    if (!isJoinable(change) || !fits(change.request)) return { objects, services };
    objects.push(change);
  }
  // A volume may refer to a new secret, and the leader replaces placeholders only in services.
  if (changes.volumes.length > 0) return { objects, services };
  const byService = Map.groupBy(changes.services, (change) => change.wanted);
  for (const group of groupServices(wanted, changes.services)) {
    if (group.some(hasToWait)) break;
    const [change, ...others] = group.flatMap((member) => byService.get(member) ?? []);
    if (change === undefined) continue;
    if (change.kind !== "create" || others.length > 0) break;
    if (!fits({ createService: { spec: change.spec } })) break;
    services.push(change);
    // The leader must know the port that it assigns before it checks those that later services name.
    if (change.spec.endpoint?.ports.some(({ publishedPort }) => publishedPort === 0)) break;
  }
  return { objects, services };
}

/**
 * The allocator runs between transactions. A subnet that the file names must be checked against those that earlier
 * networks were given, and a network must have its gateway before a service reserves a fixed address in it.
 */
function isJoinable({ request }: ObjectChange): boolean {
  const network = request.createNetwork?.spec;
  if (network === undefined) return (request.createConfig ?? request.createSecret) !== undefined;
  const hasFixedAddresses = otherMarkers.fixedAddresses in (network.annotations?.labels ?? {});
  return !hasFixedAddresses && (network.ipam?.configs ?? []).length === 0;
}
