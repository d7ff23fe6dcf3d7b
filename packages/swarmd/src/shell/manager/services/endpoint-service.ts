// The Endpoints gRPC service, which streams overlay network endpoints to nodes. An extension to SwarmKit's API.
import type { Server } from "@grpc/grpc-js";
import type { EndpointsMessage, FollowEndpointsRequest } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { EndpointApi } from "../api/endpoint-api.ts";

export function addEndpointService(
  server: Server,
  endpoints: EndpointApi,
  options: { readonly gate: Gate; readonly log: Logger },
): void {
  const FollowEndpoints = (
    request: FollowEndpointsRequest,
    context: CallContext,
    send: (message: EndpointsMessage) => void,
  ): Promise<void> => {
    const { caller, signal } = context;
    return sendAll(endpoints.follow(caller.nodeId, request, signal), context, send);
  };
  addService(server, "Endpoints", { FollowEndpoints }, options);
}
