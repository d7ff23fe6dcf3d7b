// Explains why tasks cannot attach to their networks.
import type { Node } from "@swarmkit/proto/types";
import { overlayDriver } from "../index.ts";
import { networkHindranceOf } from "../overlay/index.ts";
import { nameSome, nodeName } from "../text/names.ts";

/** Lists the nodes that do not support overlay networks, with the reason that each reports. */
export function describeMissingOverlays(nodes: readonly Node[]): string {
  const lacking = nodes.filter((node) => !supportsOverlays(node));
  const reasons = Map.groupBy(lacking, ({ description }) => {
    return networkHindranceOf(description?.engine) || "no overlay networks";
  });
  return [...reasons]
    .map(([reason, same]) => `${nameSome(same.map(nodeName))}: ${reason}`)
    .join("; ");
}

export function supportsOverlays({ description }: Node): boolean {
  const plugins = description?.engine?.plugins ?? [];
  return plugins.some(({ type, name }) => type === "Network" && name === overlayDriver);
}
