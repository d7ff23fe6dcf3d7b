// Reads the node labels over which a service's placement preferences spread its tasks.
import type { Node, PlacementPreference, Service } from "@swarmkit/proto/types";
import { readLabel } from "@swarmkit/spec/labels";

/** Returns an empty string for a node without the label. */
export type LabelReader = (node: Node) => string;

const nodeLabelPrefix = "node.labels.";
const engineLabelPrefix = "engine.labels.";

/** Only spreading by node or engine label is supported. Other preferences are ignored. */
export function toLabelReader(preference: PlacementPreference): readonly LabelReader[] {
  const descriptor = preference.spread?.spreadDescriptor ?? "";
  const lower = descriptor.toLowerCase();
  if (lower.startsWith(nodeLabelPrefix) && descriptor.length > nodeLabelPrefix.length) {
    const name = descriptor.slice(nodeLabelPrefix.length);
    return [({ spec }) => readLabel(spec.annotations.labels, name) ?? ""];
  }
  if (lower.startsWith(engineLabelPrefix) && descriptor.length > engineLabelPrefix.length) {
    const name = descriptor.slice(engineLabelPrefix.length);
    return [({ description }) => readLabel(description?.engine?.labels, name) ?? ""];
  }
  return [];
}

/** One reader for each preference. Each includes the wider ones, because racks in different zones can share a name. */
export function listZones({ spec }: Service): readonly ((node: Node | undefined) => string)[] {
  const readers = (spec.task.placement?.preferences ?? []).flatMap(toLabelReader);
  return readers.map(
    (_, depth) => (node) =>
      JSON.stringify(readers.slice(0, depth + 1).map((read) => (node ? read(node) : ""))),
  );
}
