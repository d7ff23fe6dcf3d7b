// Finds the node and the directory that a stack's relative paths refer to.
import { posix } from "node:path";
import { getCodec } from "@swarmkit/proto";
import { listRecords } from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { isWanted, meetsConstraints } from "@swarmkit/spec";
import type { StackService } from "@swarmkit/spec/compose";
import {
  type DirectoryRecord,
  findHost,
  hostPathOf,
  type StackHome,
} from "@swarmkit/spec/directories";
import { takesTasks } from "@swarmkit/spec/fitness";
import { localVolumesOf, slotRecords } from "@swarmkit/spec/local-data";
import { advertisedAddressOf, privateAddressOf } from "@swarmkit/spec/overlay";
import { splitMark } from "@swarmkit/spec/pods";
import { ignoring } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { nameOf, ofStack, type Present } from "../present.ts";
import { type RelativeMount, type Roots, resolveIn } from "./relative-mounts.ts";

/** A host path or a local volume that a service has. The node is empty if it is not known. */
export type Use = Pick<DirectoryRecord, "nodeId" | "path" | "service" | "target" | "isWritable">;

export interface HomeFacts {
  readonly present: Present;
  readonly relative: readonly RelativeMount[];
  readonly uses: readonly Use[];
  readonly records: readonly DirectoryRecord[];
  readonly local: Roots;
  /** The node on which swarmctl runs. */
  readonly self: Node | undefined;
}

/** Lists the mounts of the stack's services, and then the data that its tasks have had. */
export function listUses(
  stack: string,
  present: Present,
  records: readonly DirectoryRecord[],
): readonly Use[] {
  const current = ofStack(present.services, stack).flatMap((service) => {
    const tasks = present.tasks.filter((it) => it.serviceId === service.id && isWanted(it));
    const nodeIds = tasks.filter(({ status }) => status.state === "RUNNING").map((it) => it.nodeId);
    const volumes = localVolumesOf(service.spec.task);
    return (service.spec.task.container?.mounts ?? [])
      .filter((mount) => hostPathOf(mount) !== "" || volumes.includes(mount.source))
      .flatMap((mount) =>
        [...nodeIds, ""].map((nodeId) => ({
          nodeId,
          path: hostPathOf(mount) || mount.source,
          service: nameOf(service),
          target: splitMark(mount.target)[1],
          isWritable: !mount.readonly,
        })),
      );
  });
  const past = records.filter(({ isWritable }) => isWritable);
  return [
    ...current,
    ...past.map((it) => ({ ...it, nodeId: findHost(present.nodes, it)?.id ?? "" })),
  ];
}

/** Returns where the service has last written to the path, under its own name or one that the files no longer have. */
export function listLastWrites(
  { present, relative, uses }: HomeFacts,
  name: string,
  path: string,
): readonly Use[] {
  const isDeployed = ({ service }: Use): boolean =>
    present.services.some((it) => nameOf(it) === service);
  const writes = uses.filter((it) => it.path === path && it.isWritable && it.nodeId !== "");
  const own = writes.filter(({ service }) => service === name);
  if (own.some(isDeployed)) return own;
  const departed = writes.filter((it) => relative.every(({ owner }) => owner.name !== it.service));
  return own.length === 0 ? departed : [...own, ...departed.filter(isDeployed)];
}

/** The slots' records say where the volumes are even while no task runs, as after `stack rm`. */
export async function loadVolumeUses(
  { client }: CommandContext,
  stack: string,
  { nodes }: Present,
): Promise<readonly Use[]> {
  const slots = await listRecords(client, slotRecords, { keyPrefix: `${stack}_` }).catch(
    ignoring("UNIMPLEMENTED"),
  );
  return (slots ?? []).flatMap(({ key, record: { nodeId, volumes } }) => {
    if (!nodes.some(({ id }) => id === nodeId)) return [];
    const service = key.replace(/\.\d+$/, "");
    return volumes.map((path) => ({ nodeId, path, service, target: "", isWritable: true }));
  });
}

/** A workstation can share a node's name, or its private address, but hardly both. */
export async function findSelf(
  context: CommandContext,
  nodes: readonly Node[],
): Promise<Node | undefined> {
  const { addresses, hostname } = (await context.findHost()).identify();
  const { address, ssh } = context.findPlace();
  const isLocal = address === undefined && ssh === undefined;
  const own = addresses.filter((it) => isLocal || !/^127\.|^::1$/.test(it));
  const matches = nodes
    .filter(({ status }) => status.state !== "DOWN")
    .filter((node) => own.includes(privateAddressOf(node) || advertisedAddressOf(node)));
  const named = matches.find(({ description }) => description?.hostname === hostname);
  if (named !== undefined || !isLocal) return named;
  // The socket is a manager's, and swarmd's --hostname may have renamed its node.
  return nodes.length === 1 ? nodes[0] : matches.find(({ role }) => role === "MANAGER");
}

/** A home that no service uses and that has never had data, as after a failed first deployment, is chosen again. */
export function isSettled(home: StackHome, uses: readonly Use[]): boolean {
  const paths = [...home.paths, ...home.relativePaths];
  return home.services.length > 0 || uses.some(({ path }) => paths.includes(path));
}

/** Returns the directory against which another client has resolved the paths, or else the local one. */
export function inferRoot({ local, relative, uses }: HomeFacts, root: keyof Roots): string {
  const mounts = relative.filter((it) => it.root === root);
  const usesOf = ({ target }: RelativeMount): readonly Use[] =>
    uses.filter((it) => it.target === target && it.path.startsWith("/"));
  const candidates = mounts.flatMap((mount) => {
    const steps = mount.tail.split("/").filter(Boolean);
    const up = steps.filter((it) => it !== "..").map(() => "..");
    // A path such as ../data does not reveal the last names of the directory.
    const names = local[root].split(/[/\\]/);
    const down = names.slice(names.length - (steps.length - up.length));
    return usesOf(mount).map(({ path }) => posix.resolve(path, ...up, ...down));
  });
  const countMatches = (candidate: string): number =>
    mounts.filter((it) =>
      usesOf(it).some(({ path }) => path === resolveIn({ ...local, [root]: candidate }, it)),
    ).length;
  const [best] = candidates
    .filter(countMatches)
    .sort((left, right) => countMatches(right) - countMatches(left));
  return best ?? local[root];
}

export function isEligible({ spec }: StackService, node: Node): boolean {
  return meetsConstraints(getCodec("TaskSpec").create(spec.task ?? {}), node);
}

export function chooseNode(
  { present, relative, self, uses }: HomeFacts,
  roots: Roots,
): Node | undefined {
  const paths = relative.map((mount) => resolveIn(roots, mount));
  const rank = (node: Node): readonly number[] => {
    const here = uses.filter(({ nodeId }) => nodeId === node.id);
    return [
      here.some(({ isWritable, path }) => isWritable && paths.includes(path)),
      here.some(({ path }) => paths.includes(path)),
      takesTasks(node),
      relative.some(({ owner }) => isEligible(owner, node)),
      node === self,
      here.length,
      relative.filter(({ owner }) => isEligible(owner, node)).length,
      node.role === "MANAGER",
    ].map(Number);
  };
  const [best] = present.nodes
    .map((node) => ({ node, rank: rank(node) }))
    .sort(
      (left, right) => right.rank.map((it, at) => it - (left.rank[at] ?? 0)).find(Boolean) ?? 0,
    );
  return best?.node;
}
