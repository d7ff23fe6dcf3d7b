// The reverse conversion: builds a Compose project from a running stack, for users who have no Compose file.
import type { ComposeProject } from "../model/file.ts";
import type { ComposeService } from "../model/service.ts";
import { describeService } from "./describe-service.ts";
import { type RunningStack, UsedParts } from "./used-parts.ts";

/** Strips the stack prefix from the names of the stack's own objects, as in a Compose file. */
export function fromSwarm(running: RunningStack): ComposeProject {
  const { name } = running;
  const keyOf = (full: string): string =>
    full.startsWith(`${name}_`) ? full.slice(name.length + 1) : full;
  const used = new UsedParts(running, keyOf);
  const services = running.services.map(
    ({ spec }) => [keyOf(spec.annotations.name), describeService(spec, used)] as const,
  );
  return {
    name,
    services: new Map<string, ComposeService>(services),
    networks: used.networks,
    volumes: used.volumes,
    secrets: used.secrets,
    configs: used.configs,
  };
}
