// The Admission gRPC service, an extension to SwarmKit's API.
import type { Server } from "@grpc/grpc-js";
import type {
  ApplyRequest,
  ApplyResponse,
  RenewExpiredRequest,
  RenewExpiredResponse,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { AdmissionApi } from "../api/admission-api.ts";

export function addAdmissionService(
  server: Server,
  admission: AdmissionApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const Apply = async (request: ApplyRequest, { caller }: CallContext): Promise<ApplyResponse> =>
    unwrap(await admission.apply(request, caller));
  const RenewExpired = async (request: RenewExpiredRequest): Promise<RenewExpiredResponse> =>
    unwrap(await admission.renewExpired(request));
  addService(server, "Admission", { Apply, RenewExpired }, options);
}
