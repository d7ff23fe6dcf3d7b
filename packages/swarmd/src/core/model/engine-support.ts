// What the Docker API can do with a node's engine.
import type { Node } from "@swarmkit/proto/types";
import { hostFaultsOf, isEngineFault } from "@swarmkit/spec/fitness";
import { reportedLabels } from "@swarmkit/spec/labels";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";

/** An engine label that says that the node's swarmd supports standalone containers, both as agent and as leader. */
export const standaloneLabel: string = reportedLabels.standalone;

/** Engine versions reported by nodes that have no Docker engine. */
const engineless: ReadonlySet<string> = new Set(["", "process", "fake"]);

/** Whether requests can be proxied to the node's engine. They cannot if it runs Docker's agent or has no engine. */
export function hasEngine(node: Node): boolean {
  return isUp(node) && proxiesEngine(node);
}

/** Whether requests could be proxied to the node's engine if the node were up. */
export function isEngineDown(node: Node): boolean {
  return !isUp(node) && proxiesEngine(node);
}

/** Draining a node whose engine has failed tells the Docker API to do without it, as if the node were down. */
function isUp(node: Node): boolean {
  if (node.status.state !== "READY") return false;
  return node.spec.availability !== "DRAIN" || !reportsEngineFault(node);
}

export function reportsEngineFault({ description }: Node): boolean {
  return hostFaultsOf(description?.engine).some(isEngineFault);
}

export function proxiesEngine(node: Node): boolean {
  const version = node.description?.engine?.engineVersion ?? "";
  return swarmdVersionOf(node) !== "" && !engineless.has(version);
}

export function knowsStandalone({ description }: Node): boolean {
  return Object.hasOwn(description?.engine?.labels ?? {}, standaloneLabel);
}

export function hostOf({ description, id }: Node): string {
  return description?.hostname || id;
}
