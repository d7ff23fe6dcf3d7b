// The Releases API over gRPC.
import type { Server } from "@grpc/grpc-js";
import type {
  MaskOutputRequest,
  PauseUpdateRequest,
  PromoteUpdateRequest,
  RestoreServiceRequest,
  ResumeUpdateRequest,
  RunJobRequest,
  StageServiceRequest,
} from "@swarmkit/proto/types";
import { maskOutput } from "../../../core/control/mask-output.ts";
import {
  pauseUpdate,
  promoteUpdate,
  restoreService,
  resumeUpdate,
  runJob,
  stageService,
} from "../../../core/control/releases.ts";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import type { ServiceHandlers } from "../../grpc/server/service.ts";
import { addService } from "../../grpc/server/service.ts";
import type { ControlApi } from "../api/control-api.ts";

export function addReleaseService(
  server: Server,
  control: ControlApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const handlers: ServiceHandlers<"Releases"> = {
    PauseUpdate: (request: PauseUpdateRequest) => control.write(pauseUpdate, request).then(unwrap),
    ResumeUpdate: (request: ResumeUpdateRequest) =>
      control.write(resumeUpdate, request).then(unwrap),
    PromoteUpdate: (request: PromoteUpdateRequest) =>
      control.write(promoteUpdate, request).then(unwrap),
    RestoreService: (request: RestoreServiceRequest) =>
      control.write(restoreService, request, toSignatureNeed(request)).then(unwrap),
    StageService: (request: StageServiceRequest) =>
      control.write(stageService, request, toSignatureNeed(request)).then(unwrap),
    RunJob: (request: RunJobRequest) => control.write(runJob, request).then(unwrap),
    MaskOutput: (request: MaskOutputRequest) => control.read(maskOutput, request).then(unwrap),
  };
  addService(server, "Releases", handlers, options);
}

function toSignatureNeed({
  serviceId,
  spec,
}: StageServiceRequest): Parameters<ControlApi["write"]>[2] {
  return spec && { kind: "signatures", spec, serviceId };
}
