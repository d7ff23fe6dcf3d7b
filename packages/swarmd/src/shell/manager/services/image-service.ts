// The Images gRPC service.
import type { Server } from "@grpc/grpc-js";
import type { ResolveImageRequest, ResolveImageResponse } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { ImageApi } from "../api/image-api.ts";

export function addImageService(
  server: Server,
  images: ImageApi,
  options: { readonly gate: Gate; readonly log: Logger },
): void {
  const ResolveImage = (
    request: ResolveImageRequest,
    { signal }: CallContext,
  ): Promise<ResolveImageResponse> => images.resolve(request, signal);
  addService(server, "Images", { ResolveImage }, options);
}
