import { Server, type ServerInterceptor } from "@grpc/grpc-js";
import { batchWrites } from "./batch-writes.ts";
import { promptStatus } from "./prompt-status.ts";
import { allowQuickCalls } from "./quick-call.ts";

/**
 * Per-connection limits: the maximum message size in bytes and the maximum number of concurrent calls. Requests are
 * buffered before authorization, so their product bounds the memory that a client can use.
 */
export interface ServerLimits {
  readonly messageBytesMax: number;
  readonly streamsMax: number;
}

/** The message size is SwarmKit's. An agent opens a few streams, and a manager forwards those of many agents. */
export const memberLimits: ServerLimits = { messageBytesMax: 4 * 1024 * 1024, streamsMax: 1000 };
/** A joining node makes one call at a time, and the largest carries a CSR. */
export const unauthenticatedLimits: ServerLimits = { messageBytesMax: 16 * 1024, streamsMax: 10 };

/** Creates a gRPC server, by default with the limits for members. */
export function createServer(
  limits: ServerLimits = memberLimits,
  interceptors: readonly ServerInterceptor[] = [],
): Server {
  const server = new Server({
    interceptors: [promptStatus, batchWrites, ...interceptors],
    "grpc.enable_channelz": 0,
    "grpc.max_receive_message_length": limits.messageBytesMax,
    "grpc.max_concurrent_streams": limits.streamsMax,
  });
  // Quick calls bypass interceptors, so they are disabled when calls are being counted.
  if (interceptors.length === 0) allowQuickCalls(server);
  return server;
}
