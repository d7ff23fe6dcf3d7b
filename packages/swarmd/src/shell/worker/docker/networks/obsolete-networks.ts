// Recognizes networks of the engine that the swarm has removed. They stay until their last container has stopped, and
// meanwhile a new network of the swarm may have the same name or subnet.
import { doBlocksOverlap, parseAddressBlock } from "@swarmkit/spec/addresses";
import type { NetworkInspectInfo } from "dockerode";
import { type AttachedNetwork, networkIdLabel, toNetworkOptions } from "./networks.ts";

type EngineNetwork = Pick<NetworkInspectInfo, "Driver" | "IPAM" | "Internal" | "Labels" | "Name">;

/** Whether a network of the engine with the wanted name was created for an earlier network of the swarm. */
export function isPredecessor(actual: EngineNetwork, wanted: AttachedNetwork): boolean {
  const id = actual.Labels?.[networkIdLabel];
  if (id !== undefined) return id !== wanted.attachment.network?.id;
  // Earlier releases set no label. A network of another driver may be the administrator's.
  if (!wanted.isOverlay || actual.Driver !== wanted.driver) return false;
  const options = toNetworkOptions(wanted);
  const blocks = blocksOf(actual);
  const hasSubnet = blocksOf(options).some((block) =>
    blocks.some((other) => other.prefixBits === block.prefixBits && doBlocksOverlap(other, block)),
  );
  return !hasSubnet || actual.Internal !== options.Internal;
}

/** Whether a network with another name overlaps the wanted subnet. The current networks of a swarm never overlap. */
export function holdsSubnetOf(actual: EngineNetwork, wanted: AttachedNetwork): boolean {
  if (actual.Name === wanted.name) return false;
  const blocks = blocksOf(toNetworkOptions(wanted));
  return blocksOf(actual).some((block) => blocks.some((other) => doBlocksOverlap(block, other)));
}

type AddressBlock = Parameters<typeof doBlocksOverlap>[0];

function blocksOf({ IPAM }: Pick<EngineNetwork, "IPAM">): readonly AddressBlock[] {
  return (IPAM?.Config ?? []).flatMap(({ Subnet = "" }) => parseAddressBlock(Subnet) ?? []);
}
