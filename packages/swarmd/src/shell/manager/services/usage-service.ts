// The Usage API over gRPC.
import type { Server } from "@grpc/grpc-js";
import type { GetUsageRequest } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { UsageApi } from "../api/usage-api.ts";

export function addUsageService(
  server: Server,
  usage: UsageApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  addService(
    server,
    "Usage",
    { GetUsage: (request: GetUsageRequest) => usage.get(request) },
    options,
  );
}
