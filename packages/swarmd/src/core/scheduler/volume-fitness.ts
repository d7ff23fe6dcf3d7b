// Decides whether a volume can be used for another mount on a node. SwarmKit's rules apply, plus two more: the node
// must have the volume's plugin, and any previous node must have released the volume.
import type {
  Mount,
  Node,
  NodeCSIInfo,
  Topology,
  Volume,
  VolumeAccessModeSharing,
} from "@swarmkit/proto/types";
import { isPluginNamed } from "../model/plugin-name.ts";
import { isForManyNodes } from "../model/storage-access.ts";

/** One task's mount of a volume. */
export interface VolumeUse {
  readonly nodeId: string;
  readonly isReadonly: boolean;
}

interface Demand {
  readonly mount: Mount;
  readonly node: Node;
  /** The volume's existing mounts. */
  readonly uses: readonly VolumeUse[];
}

/** Returns why the volume cannot be mounted on the node, as a phrase that follows the volume's name. */
export function findObstacle(volume: Volume, { mount, node, uses }: Demand): string | undefined {
  const { spec, volumeInfo, publishStatus } = volume;
  if (volume.pendingDelete) return "is being deleted";
  if (spec.availability !== "ACTIVE") {
    return spec.availability === "DRAIN" ? "is drained" : "is paused";
  }
  if (volumeInfo === undefined || volumeInfo.volumeId === "") return "has not been created yet";
  const driver = spec.driver?.name ?? "";
  const plugin = node.description?.csiInfo.find(({ pluginName }) =>
    isPluginNamed(pluginName, driver),
  );
  // The volume could never be mounted there. SwarmKit would retry forever.
  if (plugin === undefined) return `needs plugin ${driver}`;
  if (!isWithinReach(plugin, volumeInfo.accessibleTopology))
    return "is not accessible from the node";
  // The node must finish releasing the volume before it can be published there again.
  const status = publishStatus.find(({ nodeId }) => nodeId === node.id)?.state;
  if (status === "PENDING_NODE_UNPUBLISH" || status === "PENDING_UNPUBLISH") {
    return "is being unpublished";
  }
  return findConflict(volume, { mount, node, uses });
}

function findConflict({ spec, publishStatus }: Volume, demand: Demand): string | undefined {
  const isElsewhere = ({ nodeId }: { readonly nodeId: string }): boolean =>
    nodeId !== demand.node.id;
  const rival = findRival(spec.accessMode?.sharing, demand);
  const mayBeOnMany = spec.accessMode !== undefined && isForManyNodes(spec.accessMode);
  if (rival !== undefined || mayBeOnMany) return rival;
  if (demand.uses.some(isElsewhere)) return "is in use on another node";
  // The last task there is gone, but the node, which may be down, has not released the volume yet.
  return publishStatus.some(isElsewhere) ? "is still published to another node" : undefined;
}

function findRival(
  sharing: VolumeAccessModeSharing | undefined,
  { mount, uses }: Demand,
): string | undefined {
  switch (sharing) {
    case "READ_ONLY":
      return mount.readonly ? undefined : "is read-only";
    case "ONE_WRITER":
      return mount.readonly || uses.every(({ isReadonly }) => isReadonly)
        ? undefined
        : "already has a writer";
    case "ALL":
      return undefined;
    default:
      return uses.length === 0 ? undefined : "is in use";
  }
}

/** Whether the node matches one of the volume's topologies. A node or volume without a topology always matches. */
function isWithinReach(
  { accessibleTopology: own }: NodeCSIInfo,
  accessible: readonly Topology[],
): boolean {
  if (own === undefined || accessible.length === 0) return true;
  return accessible.some(({ segments }) =>
    Object.entries(segments).every(
      ([key, value]) => Object.hasOwn(own.segments, key) && own.segments[key] === value,
    ),
  );
}
