// The Leftovers gRPC service for orphaned containers, an extension to SwarmKit's API.
import type { Server } from "@grpc/grpc-js";
import type { JudgeLeftoversRequest, JudgeLeftoversResponse } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { LeftoversApi } from "../api/leftovers-api.ts";

export function addLeftoversService(
  server: Server,
  leftovers: LeftoversApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const JudgeLeftovers = async (request: JudgeLeftoversRequest): Promise<JudgeLeftoversResponse> =>
    unwrap(await leftovers.judge(request));
  addService(server, "Leftovers", { JudgeLeftovers }, options);
}
