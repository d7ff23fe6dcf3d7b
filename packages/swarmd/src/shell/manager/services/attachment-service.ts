// SwarmKit's ResourceAllocator gRPC service, for network attachments.
import type { Server } from "@grpc/grpc-js";
import type {
  AttachNetworkRequest,
  AttachNetworkResponse,
  DetachNetworkRequest,
  DetachNetworkResponse,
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
}
