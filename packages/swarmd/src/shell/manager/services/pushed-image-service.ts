// The gRPC services for pushed images: Blobs on every manager, and PushedImages on the leader.
import type { Server } from "@grpc/grpc-js";
import type {
  BlobData,
  CommitImageRequest,
  CommitImageResponse,
  FetchBlobRequest,
  FindBlobsRequest,
  PushBlobRequest,
  RemoveImageRequest,
  ReplicateBlobsRequest,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService, type ServiceHandlers } from "../../grpc/server/service.ts";
import type { BlobApi } from "../api/blob-api.ts";
import type { PushedImageApi } from "../api/pushed-image-api.ts";

export function addBlobService(
  server: Server,
  blobs: BlobApi,
  options: { readonly gate: Gate; readonly log: Logger },
): void {
  const handlers: ServiceHandlers<"Blobs"> = {
    FindBlobs: (request: FindBlobsRequest) => blobs.find(request),
    FindMissingImages: () => blobs.findMissingImages(),
    PushBlob: (requests: AsyncIterable<PushBlobRequest>) => blobs.push(requests),
    ReplicateBlobs: (request: ReplicateBlobsRequest) => blobs.replicate(request),
    FetchBlob: (request: FetchBlobRequest, context: CallContext, send: (data: BlobData) => void) =>
      sendAll(blobs.fetch(request, context.caller), context, send),
  };
  addService(server, "Blobs", handlers, options);
}

export function addPushedImageService(
  server: Server,
  images: PushedImageApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const handlers: ServiceHandlers<"PushedImages"> = {
    CommitImage: async (
      request: CommitImageRequest,
      _: CallContext,
      send: (response: CommitImageResponse) => void,
    ) => send(await images.commit(request)),
    RemoveImage: (request: RemoveImageRequest) => images.remove(request),
  };
  addService(server, "PushedImages", handlers, options);
}
