// The reverse conversion: builds a Compose project from a running stack, for users who have no Compose file.

import { listMembers } from "../../pods/members.ts";
import { toStarted } from "../../stopped.ts";
import type { ComposeProject } from "../model/file.ts";
import type { ComposeService } from "../model/service.ts";
import { describePod, withAwaitedSidecars } from "./describe-pod.ts";
import { type RunningStack, UsedParts } from "./used-parts.ts";

/** Strips the stack prefix from the names of the stack's own objects, as in a Compose file. */
export function fromSwarm(running: RunningStack): ComposeProject {
  const { name } = running;
  const keyOf = (full: string): string =>
    full.startsWith(`${name}_`) ? full.slice(name.length + 1) : full;
  const used = new UsedParts(running, keyOf);
  const pods = running.services.map(({ spec }) => listMembers(spec.task));
  const services = running.services
    .flatMap(({ spec }) => describePod(keyOf(spec.annotations.name), toStarted(spec), used))
    .map(([key, service]) => [key, withAwaitedSidecars(service, pods)] as const);
  return {
    name,
    services: new Map<string, ComposeService>(services),
    networks: used.networks,
    volumes: used.volumes,
    secrets: used.secrets,
    configs: used.configs,
  };
}
