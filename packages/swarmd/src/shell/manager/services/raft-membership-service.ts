// The RaftMembership gRPC service.
import type { Server } from "@grpc/grpc-js";
import type { JoinRequest, JoinResponse, LeaveRequest, LeaveResponse } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { MembershipApi } from "../api/membership-api.ts";

export function addRaftMembershipService(
  server: Server,
  members: MembershipApi,
  options: {
    readonly gate: Gate;
    readonly log: Logger;
    /** As in SwarmKit, any manager accepts these calls and forwards them to the leader. */
    readonly leader?: LeaderRoute | undefined;
  },
): void {
  const Join = async (request: JoinRequest, { caller }: CallContext): Promise<JoinResponse> =>
    unwrap(await members.join(request, caller));
  const Leave = async (request: LeaveRequest): Promise<LeaveResponse> =>
    unwrap(await members.leave(request));
  addService(server, "RaftMembership", { Join, Leave }, options);
}
