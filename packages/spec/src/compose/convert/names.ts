// The names and labels that identify the objects of a stack.

import { stackLabel } from "../../stack/labels.ts";
import type { ComposeProject } from "../model/file.ts";

/** The name of a stack's service, network or volume in the swarm. */
export function scopedName(stack: string, key: string): string {
  return `${stack}_${key}`;
}

/** Adds the stack label, overriding any value that the file sets for it. */
export function withStackLabel(
  stack: string,
  labels: ReadonlyMap<string, string> = new Map(),
): Readonly<Record<string, string>> {
  return Object.fromEntries([...labels, [stackLabel, stack]]);
}

/** Compose allows punctuation at the ends of a name, as in `.env`, but a swarm does not. */
export function trimName(name: string): string {
  return /[^-_.](?:.*[^-_.])?/s.exec(name)?.[0] ?? name;
}

/** The name of a service or network in a swarm is one DNS label, whereas Compose allows dots. */
export function toSwarmName(name: string): string {
  return trimName(name).replaceAll(".", "-");
}

export function toServiceName(stack: string, key: string): string {
  return toSwarmName(scopedName(stack, key));
}

/** Removes the stack label, leaving the labels that a Compose file would contain. */
export function withoutStackLabel(
  labels: Readonly<Record<string, string>>,
): ReadonlyMap<string, string> {
  return new Map(Object.entries(labels).filter(([key]) => key !== stackLabel));
}

/** Returns the key of the service in whose tasks a service runs: its own, unless it joins another's network. */
export function findMainKey({ services }: ComposeProject, key: string): string {
  const chain = new Set([key]);
  for (const last of chain) {
    const [, next = ""] = /^service:(.+)$/.exec(services.get(last)?.network_mode ?? "") ?? [];
    if (!services.has(next)) return last;
    chain.add(next);
  }
  // The loader has reported the cycle.
  return key;
}
