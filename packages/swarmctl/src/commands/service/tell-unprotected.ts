import type { ServiceSpec } from "@swarmkit/proto/types";
import { nameVolumes } from "@swarmkit/spec/stateful";
import {
  hasUnboundVolumes,
  isUnprotected,
  unprotectedRisk,
} from "../../format/unprotected-volumes.ts";
import type { CommandContext } from "../../framework/context.ts";

/** Warns when a request gives a service its first local volumes without binding it to them. */
export async function tellUnprotected(
  { client, tell }: CommandContext,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): Promise<void> {
  if (!hasUnboundVolumes(spec) || (before !== undefined && hasUnboundVolumes(before))) return;
  if (!isUnprotected(spec, (await client.call("ListNodes", {})).nodes)) return;
  const { name } = spec.annotations;
  tell(
    `Warning: service ${name} stores data in local ${nameVolumes(spec)}: ${unprotectedRisk}; ` +
      `to prevent that, run 'swarmctl service update ${name} --sticky-volumes'\n`,
  );
}
