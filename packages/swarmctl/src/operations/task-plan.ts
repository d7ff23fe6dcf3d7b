import type {
  DeepPartial,
  PlanChangesResponse,
  PlannedChange,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import type { CommandContext } from "../cli/command/context.ts";
import { ifUnsupported } from "../client/rpc-error.ts";

/** The plan lists the waiting tasks of the changed services and of `others`. Throws CliError if the leader cannot compute plans. */
export async function loadTaskPlan(
  { client }: CommandContext,
  changes: readonly DeepPartial<PlannedChange>[],
  others: readonly string[] = [],
): Promise<PlanChangesResponse> {
  const changed = changes.flatMap(
    (change) =>
      change.rebalance?.serviceIds ??
      (change.updateService ?? change.restoreService)?.serviceId ??
      [],
  );
  return await client.call("PlanChanges", { changes, serviceIds: [...changed, ...others] }).catch(
    ifUnsupported({
      what: "cannot show what would happen to the tasks",
      why: "the leader cannot compute plans",
      remedy: "upgrade the managers",
    }),
  );
}

export function toUpdate(
  { id: serviceId }: Service,
  spec: ServiceSpec,
): DeepPartial<PlannedChange> {
  return { updateService: { serviceId, spec } };
}
