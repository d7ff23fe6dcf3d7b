import type { NetworkSpec } from "@swarmkit/proto/types";
import { doBlocksOverlap, parseAddressBlock } from "@swarmkit/spec/addresses";
import { type Refusal, refuse } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";

/**
 * Rejects subnets that overlap each other or those of another network. SwarmKit accepts them and then never allocates
 * the network.
 */
export function checkFreeSubnets(spec: NetworkSpec, view: ReadView): Refusal | undefined {
  const taken = view.find("network", { by: "all" }).flatMap((network) =>
    (network.ipam?.configs ?? network.spec.ipam?.configs ?? []).flatMap((config) => {
      const subnet = parseAddressBlock(config.subnet);
      return subnet === undefined ? [] : [{ subnet, owner: network.spec.annotations.name }];
    }),
  );
  for (const { subnet: text } of spec.ipam?.configs ?? []) {
    const subnet = parseAddressBlock(text);
    if (subnet === undefined) continue;
    const other = taken.find((candidate) => doBlocksOverlap(candidate.subnet, subnet));
    if (other !== undefined) {
      const why = `subnet ${text} overlaps with network ${other.owner}`;
      return refuse("invalid-argument", `ipam configuration: ${why}: choose a different subnet`);
    }
    taken.push({ subnet, owner: spec.annotations.name });
  }
  return undefined;
}
