// Finds the replicas that depend on a host's directory, whether or not they run now, and says whether they can follow it to
// another host.

import type { Node, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "../../constraint.ts";
import { isNodeInvalid } from "../../fitness/judge-fitness.ts";
import { formatShellLine } from "../../parse/shell-line.ts";
import { isGlobal } from "../../service-mode.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { isOnOwnDisk, isOnShare, isWithin, pathsOverlap, toHostName } from "../directories.ts";
import { readsOnlyCopy } from "../path-surveys.ts";
import { protectsData, protectsPlace } from "../protection.ts";
import { slotOfService } from "../volume-mounts.ts";
import { type Binding, bindingsOf } from "./bindings.ts";
import { type DirectoryUser, findNodeOf, findStackHome } from "./directory-locator.ts";
import { listPathPeers } from "./path-peers.ts";
import { listSlots, userOfSlot } from "./slot-locator.ts";

/** A replica's mount of a path, of a part of it, or of a directory around it. */
export interface PathUser {
  readonly service: Service;
  readonly user: DirectoryUser;
  readonly binding: Binding;
}

export interface Obstacle {
  readonly why: string;
  readonly remedy: string;
}

/** Includes cron jobs, and services without replicas. A global task that only reads is an agent of its node. */
export function listPathUsers(state: SwarmState, path: string, node: Node): readonly PathUser[] {
  const peers = listPathPeers(state, { isWritable: true, name: path });
  const replicas = [...new Set(peers.map(({ service }) => service))]
    .filter(({ spec }) => protectsPlace(state, spec))
    .flatMap((service) =>
      listSlots(state, service).map((slot) => ({
        service,
        user: userOfSlot(state, service, slot),
      })),
    );
  const globals = state
    .find("service", { by: "all" })
    .filter(({ spec }) => isGlobal(spec) && protectsData(state, spec))
    .filter(({ spec }) => meetsConstraints(spec.task, node))
    .map((service) => ({ service, user: { ...slotOfService(service, 0), nodeId: node.id } }));
  return [...replicas, ...globals].flatMap(({ service, user }) =>
    bindingsOf(state, user)
      .filter(({ kind, role }) => kind === "path" && role !== "scratch")
      .filter(({ name }) => pathsOverlap(name, path))
      .filter(({ isWritable }) => isWritable || !isGlobal(service.spec))
      .filter(({ directory }) =>
        directory
          ? findNodeOf(state, directory)?.id === node.id
          : meetsConstraints(user.spec, node),
      )
      .map((binding) => ({ service, user, binding })),
  );
}

/** Returns why no copy of further data would let the replica use the path on the node. */
export function findObstacle(
  state: SwarmState,
  { binding, service }: PathUser,
  path: string,
  node: Node,
): Obstacle | undefined {
  const { name } = service.spec.annotations;
  const { hostname } = toHostName(node);
  const why = `${name} would stay behind on the old copy of ${path}`;
  if (isGlobal(service.spec))
    return { why, remedy: `first exclude that copy's node from ${name} with a constraint` };
  if (!isWithin(binding.name, path))
    return {
      why: `${why}, because it mounts ${binding.name}`,
      remedy: adviseOnChoice(binding.name, hostname),
    };
  return checkPlacement(state, service, path, node);
}

export function checkPlacement(
  state: SwarmState,
  service: Service,
  path: string,
  node: Node,
): Obstacle | undefined {
  const uses = `service ${service.spec.annotations.name} uses ${path}`;
  if (!meetsConstraints(service.spec.task, node))
    return {
      why: `${uses}, and its constraints exclude that node`,
      remedy: "change the service's constraints or the node's labels first",
    };
  const home = findStackHome(state, slotOfService(service, 1));
  if (home === undefined || findNodeOf(state, home)?.id === node.id) return undefined;
  return {
    why: `${uses}, and its stack's home is on ${home.hostname}`,
    remedy: `first run 'swarmctl stack deploy --home ${toHostName(node).hostname}:${home.directory} --detach'`,
  };
}

/** Returns the data that would keep the replica from the node, even once the path is there. */
export function listTies(
  state: SwarmState,
  { user }: PathUser,
  path: string,
  node: Node,
): readonly Binding[] {
  return bindingsOf(state, user)
    .filter(({ kind, name }) => kind !== "path" || !isWithin(name, path))
    .filter(({ directory, isFree }) => !isFree && !isOnShare(directory))
    .filter((it) =>
      it.place?.isRequired
        ? it.place.nodeId !== node.id
        : it.node?.id !== node.id && readsOnlyCopy(state, user, it),
    );
}

/** Returns why a slot's directories cannot go to the node. A host that is lost or drained must not hold them back. */
export function describeLeftUser(
  state: SwarmState,
  service: Service,
  slot: number,
  target: Node,
): string | undefined {
  for (const { other, path } of listFollowers(state, service, slot, target)) {
    const [tie] = listTies(state, other, path, target);
    const obstacle =
      findObstacle(state, other, path, target) ??
      (tie && {
        why: `${other.service.spec.annotations.name} would stay behind on the old copy of ${path}, because it also needs ${tie.name}`,
        remedy: `${adviseOnChoice(path, toHostName(target).hostname)}; the choice says what else to bring`,
      });
    if (obstacle !== undefined) return `${obstacle.why}; ${obstacle.remedy}`;
  }
  return undefined;
}

/** Returns the other replicas that use the slot's directories on a host that is still available. */
export function listFollowers(
  state: SwarmState,
  service: Service,
  slot: number,
  target: Node,
): readonly { readonly other: PathUser; readonly path: string }[] {
  if (!protectsPlace(state, service.spec)) return [];
  return bindingsOf(state, slotOfService(service, slot)).flatMap((own) => {
    const { directory, isFree, isWritable, name: path } = own;
    const source = directory && findNodeOf(state, directory);
    if (!isWritable || isFree || !isOnOwnDisk(directory)) return [];
    if (!source || source.id === target.id || isNodeInvalid(source)) return [];
    return listPathUsers(state, path, source)
      .filter(({ user }) => user.serviceId !== service.id || user.slot !== slot)
      .map((other) => ({ other, path }));
  });
}

/** The only order in which nothing is lost that a program writes as it stops. */
export function adviseOnChoice(path: string, hostname: string): string {
  const choose = formatShellLine(["swarmctl", "volume", "choose", path, "--node", hostname]);
  return `scale the services that write to ${path} to 0, copy it to ${hostname}, run '${choose}', and scale them up again`;
}

/** A job has no replica to move or to scale, and writes nothing between its runs. */
export function adviseOnJobData({ kind, name }: Pick<Binding, "kind" | "name">): string {
  const quote = (...words: readonly string[]): string =>
    `'${formatShellLine(["swarmctl", "volume", ...words])}'`;
  const copy =
    kind === "path"
      ? `copy ${name} to NODE, and run`
      : `run ${quote("export", name, "--output", "data.tar")}, ${quote("import", name, "data.tar", "--node", "NODE", "--replace")} and`;
  return `between two runs, ${copy} ${quote("choose", name, "--node", "NODE")}`;
}
