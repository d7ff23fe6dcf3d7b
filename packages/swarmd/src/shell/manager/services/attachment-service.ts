// The gRPC services for network attachments: SwarmKit's ResourceAllocator, and its extensions for the Docker API.
import type { Server } from "@grpc/grpc-js";
import type {
  AttachContainerRequest,
  AttachContainerResponse,
  AttachNetworkRequest,
  AttachNetworkResponse,
  DetachNetworkRequest,
  DetachNetworkResponse,
  ReportContainerNamesRequest,
  ReportContainerNamesResponse,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { AttachmentApi } from "../api/attachment-api.ts";

export function addAttachmentService(
  server: Server,
  attachments: AttachmentApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const AttachNetwork = async (
    request: AttachNetworkRequest,
    { caller }: CallContext,
  ): Promise<AttachNetworkResponse> => unwrap(await attachments.attach(request, caller));
  const DetachNetwork = async (
    request: DetachNetworkRequest,
    { caller }: CallContext,
  ): Promise<DetachNetworkResponse> => unwrap(await attachments.detach(request, caller));
  addService(server, "ResourceAllocator", { AttachNetwork, DetachNetwork }, options);
  const AttachContainer = async (
    request: AttachContainerRequest,
  ): Promise<AttachContainerResponse> => unwrap(await attachments.attachContainer(request));
  addService(server, "Containers", { AttachContainer }, options);
  const ReportContainerNames = async (
    request: ReportContainerNamesRequest,
    { caller }: CallContext,
  ): Promise<ReportContainerNamesResponse> =>
    unwrap(await attachments.reportNames(request, caller));
  addService(server, "ContainerNames", { ReportContainerNames }, options);
}
