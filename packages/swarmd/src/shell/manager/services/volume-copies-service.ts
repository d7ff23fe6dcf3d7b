// The VolumeCopies gRPC service, an extension to SwarmKit's API.
import type { Server } from "@grpc/grpc-js";
import type { ReportCopiesRequest, ReportCopiesResponse } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { VolumeCopiesApi } from "../api/volume-copies-api.ts";

export function addVolumeCopiesService(
  server: Server,
  copies: VolumeCopiesApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const ReportCopies = async (
    request: ReportCopiesRequest,
    { caller }: CallContext,
  ): Promise<ReportCopiesResponse> => unwrap(await copies.report(request, caller.nodeId));
  addService(server, "VolumeCopies", { ReportCopies }, options);
}
