// The attributes of a node that affinity rules can name. The keys are those of placement constraints.
import type { Node } from "@swarmkit/proto/types";
import { readLabel } from "../labels.ts";

/** Returns an empty string for a node without the attribute. */
export type NodeAttribute = (node: Node) => string;

const properties: Readonly<Record<string, NodeAttribute>> = {
  "node.id": ({ id }) => id,
  "node.hostname": ({ description }) => description?.hostname ?? "",
  "node.role": ({ role }) => role.toLowerCase(),
};

export function findNodeAttribute(key: string): NodeAttribute | undefined {
  const [, owner, name] = /^(node|engine)\.labels\.(\S+)$/i.exec(key) ?? [];
  if (name === undefined)
    return Object.hasOwn(properties, key.toLowerCase()) ? properties[key.toLowerCase()] : undefined;
  if (owner?.toLowerCase() === "node")
    return ({ spec }) => readLabel(spec.annotations.labels, name) ?? "";
  return ({ description }) => readLabel(description?.engine?.labels, name) ?? "";
}
