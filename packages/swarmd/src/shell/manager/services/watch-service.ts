// The Watch API over gRPC.
import type { Server } from "@grpc/grpc-js";
import type { WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { WatchApi } from "../api/watch-api.ts";

export function addWatchService(
  server: Server,
  watches: WatchApi,
  options: { readonly gate: Gate; readonly log: Logger },
): void {
  const Watch = (
    request: WatchRequest,
    context: CallContext,
    send: (message: WatchMessage) => void,
  ): Promise<void> => sendAll(watches.watch(request, context.signal), context, send);
  addService(server, "Watch", { Watch }, options);
}
