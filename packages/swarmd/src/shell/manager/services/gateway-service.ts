// The gRPC services of the gateway: Gateway on the leader, and GatewayNodes on every manager.
import type { Server } from "@grpc/grpc-js";
import type {
  AddCertificateRequest,
  ConfigureAcmeRequest,
  FollowGatewayRequest,
  GatewayMessage,
  RemoveCertificateRequest,
  RenewCertificateRequest,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService, type ServiceHandlers } from "../../grpc/server/service.ts";
import type { GatewayApi } from "../gateway/gateway-api.ts";
import type { GatewayStreams } from "../gateway/gateway-streams.ts";

export function addGatewayService(
  server: Server,
  gateway: GatewayApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const handlers: ServiceHandlers<"Gateway"> = {
    GetGateway: () => gateway.get(),
    ConfigureAcme: (request: ConfigureAcmeRequest) => gateway.configureAcme(request),
    AddCertificate: (request: AddCertificateRequest) => gateway.addCertificate(request),
    RemoveCertificate: (request: RemoveCertificateRequest) => gateway.removeCertificate(request),
    RenewCertificate: (request: RenewCertificateRequest) => gateway.renewCertificate(request),
  };
  addService(server, "Gateway", handlers, options);
}

export function addGatewayNodeService(
  server: Server,
  streams: GatewayStreams,
  options: { readonly gate: Gate; readonly log: Logger },
): void {
  const FollowGateway = (
    request: FollowGatewayRequest,
    context: CallContext,
    send: (message: GatewayMessage) => void,
  ): Promise<void> =>
    sendAll(streams.follow(context.caller.nodeId, request, context.signal), context, send);
  addService(server, "GatewayNodes", { FollowGateway }, options);
}
