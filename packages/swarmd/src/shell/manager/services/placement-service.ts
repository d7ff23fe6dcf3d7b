// The Placements API over gRPC.
import type { Server } from "@grpc/grpc-js";
import type { PlanChangesRequest, RebalanceRequest } from "@swarmkit/proto/types";
import { rebalance } from "../../../core/control/rebalance.ts";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import type { ServiceHandlers } from "../../grpc/server/service.ts";
import { addService } from "../../grpc/server/service.ts";
import type { ControlApi } from "../api/control-api.ts";
import type { PlanApi } from "../api/plan-api.ts";

export function addPlacementService(
  server: Server,
  { control, plans }: { readonly control: ControlApi; readonly plans: PlanApi },
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const handlers: ServiceHandlers<"Placements"> = {
    Rebalance: (request: RebalanceRequest) => control.write(rebalance, request).then(unwrap),
    PlanChanges: (request: PlanChangesRequest, { signal }: CallContext) =>
      plans.plan(request, signal).then(unwrap),
  };
  addService(server, "Placements", handlers, options);
}
