// Builds, image lookups and uploads work on Compose services, so a stack keeps the parts from which a pod was folded.
import { getCodec } from "@swarmkit/proto";
import type { StackPart, StackService } from "../compose/convert/types.ts";
import { mainRole } from "./members.ts";
import { joinService } from "./service-parts.ts";

/** An ordinary service is its only part. */
export function listParts(service: StackService): readonly StackPart[] {
  return service.parts ?? [{ role: mainRole, service }];
}

export function joinParts(parts: readonly StackPart[]): StackService {
  const [main] = parts;
  if (main === undefined) throw new Error("a service has at least one part");
  if (parts.length === 1) return main.service;
  const { create } = getCodec("ServiceSpec");
  const spec = joinService(
    parts.map(({ role, service }) => ({ role, spec: create(service.spec) })),
  );
  return { ...main.service, spec, parts };
}
