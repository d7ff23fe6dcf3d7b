// Dry runs of the Control API over gRPC.
import type { Server } from "@grpc/grpc-js";
import type { CheckChangesRequest, CheckChangesResponse } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { ControlApi } from "../api/control-api.ts";

export function addDryRunService(
  server: Server,
  control: ControlApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const CheckChanges = async (request: CheckChangesRequest): Promise<CheckChangesResponse> =>
    unwrap(await control.checkChanges(request));
  addService(server, "DryRun", { CheckChanges }, options);
}
