import { posix } from "node:path";
import type { Service } from "@swarmkit/proto/types";
import { nameAnonymousVolume } from "@swarmkit/spec/data-model";
import { findHome } from "@swarmkit/spec/directories";
import { stackOf } from "@swarmkit/spec/stack";
import type { SwarmState } from "@swarmkit/spec/swarm-state";

/** Names a service's volume or host path as its Compose file does, such as `./data`. */
export function nameData(state: SwarmState, service: Service, name: string): string {
  const home = findHome(state, stackOf(service));
  if (home === undefined || !home.relativePaths.includes(name))
    return nameAnonymousVolume(state, name) ?? name;
  const path = posix.relative(home.directory, name);
  return path.startsWith("..") ? name : `./${path}`;
}
