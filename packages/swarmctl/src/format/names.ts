import type { Node, Service } from "@swarmkit/proto/types";

/** Display names by ID. An ID without an entry is displayed as is. */
export type NamesById = ReadonlyMap<string, string>;

/** Returns a node's assigned name, falling back to its hostname and then its ID. */
export function nodeName(node: Node): string {
  return node.spec.annotations.name || node.description?.hostname || node.id;
}

export function serviceName(service: Service): string {
  return service.spec.annotations.name || service.id;
}

/** Maximum number of names to list. */
const namesMax = 5;

/** Lists the first few names and counts the rest. */
export function nameSome(names: readonly string[]): string {
  const more = names.length > namesMax ? `, and ${names.length - namesMax} more` : "";
  return names.slice(0, namesMax).join(", ") + more;
}
