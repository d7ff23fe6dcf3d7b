import { Server, type ServerInterceptor } from "@grpc/grpc-js";
import { promptStatus } from "./prompt-status.ts";
import { allowQuickCalls } from "./quick-call.ts";

/**
 * What one connection may cause: the largest message, in bytes, and calls in progress. Requests are put
 * together in memory before anybody asks who sent them, so the product of the two is what a caller may fill.
 */
export interface ServerLimits {
  readonly messageBytesMax: number;
  readonly streamsMax: number;
}

/** SwarmKit's size; an agent has some streams open, a manager passes on those of many. */
export const memberLimits: ServerLimits = { messageBytesMax: 4 * 1024 * 1024, streamsMax: 1000 };
/** A machine that joins makes one call after the other, none with more than a certificate request. */
export const strangerLimits: ServerLimits = { messageBytesMax: 16 * 1024, streamsMax: 10 };

/** A gRPC server with the limits of members, or others. */
export function createServer(
  limits: ServerLimits = memberLimits,
  interceptors: readonly ServerInterceptor[] = [],
): Server {
  const server = new Server({
    interceptors: [promptStatus, ...interceptors],
    "grpc.enable_channelz": 0,
    "grpc.max_receive_message_length": limits.messageBytesMax,
    "grpc.max_concurrent_streams": limits.streamsMax,
  });
  // Where calls are counted, all of them are.
  if (interceptors.length === 0) allowQuickCalls(server);
  return server;
}
