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

export { nameSome } from "../parse/index.ts";
