// Forced demotion, which proceeds even if it loses quorum. SwarmKit has no such feature or field, so it is requested
// with a label on the node spec, which any client can set in the UpdateNode call that demotes the node. The label
// survives every proxy, and a manager that does not support it rejects the demotion as usual.
import type { NodeSpec } from "@swarmkit/proto/types";
import { nodeMarkers, readLabel } from "./labels.ts";

/** The value must be "true". */
export const forceDemotionLabel: string = nodeMarkers.forceDemotion;

export function isDemotionForced({ annotations }: NodeSpec): boolean {
  return readLabel(annotations.labels, forceDemotionLabel) === "true";
}

/** Returns the spec without the label, which applies to a single demotion only. */
export function withoutForcedDemotion(spec: NodeSpec): NodeSpec {
  const { labels } = spec.annotations;
  if (!Object.hasOwn(labels, forceDemotionLabel)) return spec;
  const kept = Object.entries(labels).filter(([name]) => name !== forceDemotionLabel);
  return { ...spec, annotations: { ...spec.annotations, labels: Object.fromEntries(kept) } };
}
