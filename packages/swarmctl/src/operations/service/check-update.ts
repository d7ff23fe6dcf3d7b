import { isDeepStrictEqual } from "node:util";
import { getCodec } from "@swarmkit/proto";
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isSameVersion } from "@swarmkit/spec/releases";
import type { CommandContext } from "../../cli/command/context.ts";
import { checkPolicies } from "./check-policies.ts";
import { refuseStaged } from "./refuse-staged.ts";

/** Throws CliError if the service cannot be updated to `spec` now. */
export async function checkUpdate(
  context: CommandContext,
  service: Service,
  spec: ServiceSpec,
): Promise<void> {
  if (!isSameVersion(spec.task, service.spec.task)) refuseStaged(service, "update");
  await checkPolicies(context, spec, service.spec);
}

/** Ignores the order of labels and options. */
export function isSameSpec(left: ServiceSpec, right: ServiceSpec): boolean {
  const codec = getCodec("ServiceSpec");
  return isDeepStrictEqual(codec.create(left), codec.create(right));
}
