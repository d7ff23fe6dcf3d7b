// The CA and NodeCA gRPC services.
import type { Server } from "@grpc/grpc-js";
import type {
  GetRootCACertificateResponse,
  GetUnlockKeyResponse,
  IssueNodeCertificateRequest,
  IssueNodeCertificateResponse,
  NodeCertificateStatusRequest,
  NodeCertificateStatusResponse,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { CaApi } from "../api/ca-api.ts";

export function addCaServices(
  server: Server,
  ca: CaApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const GetRootCACertificate = (): GetRootCACertificateResponse => unwrap(ca.getRootCertificate());
  const GetUnlockKey = async (): Promise<GetUnlockKeyResponse> => unwrap(await ca.getUnlockKey());
  const IssueNodeCertificate = async (
    request: IssueNodeCertificateRequest,
    { caller }: CallContext,
  ): Promise<IssueNodeCertificateResponse> => unwrap(await ca.issue(request, caller));
  const NodeCertificateStatus = async (
    request: NodeCertificateStatusRequest,
    { signal }: CallContext,
  ): Promise<NodeCertificateStatusResponse> => unwrap(await ca.getStatus(request, signal));
  addService(server, "CA", { GetRootCACertificate, GetUnlockKey }, options);
  addService(server, "NodeCA", { IssueNodeCertificate, NodeCertificateStatus }, options);
}
