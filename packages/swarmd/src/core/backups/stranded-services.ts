// Finds the services that could not follow their data to the node on which another service is restored.

import type { Node, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { locateVolume, locateVolumes, sharersOf } from "@swarmkit/spec/data-model";
import { slotOfService } from "@swarmkit/spec/local-data";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";

export interface Stranded {
  /** The node that has the data now. */
  readonly home: Node;
  readonly message: string;
}

export function listStranded(
  view: ReadView,
  service: Service,
  slot: number,
  target: Node,
): readonly Stranded[] {
  const stranded: Stranded[] = [];
  for (const { mount, node: home } of locateVolumes(view, slotOfService(service, slot))) {
    if (home === undefined || !mount.isWritable) continue;
    for (const { service: other, mount: otherMount } of sharersOf(view, mount.name)) {
      const { annotations, task } = other.spec;
      if (other.id === service.id || meetsConstraints(task, target)) continue;
      const used = locateVolume(view, slotOfService(other, 1), otherMount)?.node;
      if (used?.id !== home.id || !meetsConstraints(task, home)) continue;
      const message = `${annotations.name} needs volume ${mount.name} too, and cannot run on ${hostOf(target)} until you change its constraints`;
      stranded.push({ home, message });
    }
  }
  return stranded;
}
