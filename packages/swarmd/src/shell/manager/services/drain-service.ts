// The Drains gRPC service for connection draining, an extension to SwarmKit's API.
import type { Server } from "@grpc/grpc-js";
import type {
  AwaitDrainedRequest,
  AwaitDrainedResponse,
  ReportDrainedRequest,
  ReportDrainedResponse,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { DrainApi } from "../api/drain-api.ts";

export function addDrainService(
  server: Server,
  drains: DrainApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const ReportDrained = (
    request: ReportDrainedRequest,
    { caller }: CallContext,
  ): ReportDrainedResponse => {
    drains.report(caller.nodeId, request);
    return {};
  };
  const AwaitDrained = async (
    request: AwaitDrainedRequest,
    { caller }: CallContext,
  ): Promise<AwaitDrainedResponse> => {
    await drains.wait(caller.nodeId, request);
    return {};
  };
  addService(server, "Drains", { ReportDrained, AwaitDrained }, options);
}
