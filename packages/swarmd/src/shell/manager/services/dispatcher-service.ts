// The dispatcher over gRPC.
import type { Server } from "@grpc/grpc-js";
import type {
  AssignmentsMessage,
  AssignmentsRequest,
  HeartbeatRequest,
  HeartbeatResponse,
  SessionMessage,
  SessionRequest,
  TasksMessage,
  TasksRequest,
  UpdateTaskStatusRequest,
  UpdateTaskStatusResponse,
  UpdateVolumeStatusRequest,
  UpdateVolumeStatusResponse,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { DispatcherApi } from "../api/dispatcher-api.ts";

type Send<Message> = (message: Message) => void;

export function addDispatcherService(
  server: Server,
  dispatcher: DispatcherApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const handlers = {
    Session: (
      request: SessionRequest,
      { caller, signal }: CallContext,
      send: Send<SessionMessage>,
    ): Promise<void> => dispatcher.session(request, { caller, signal, send }),
    Assignments: (
      request: AssignmentsRequest,
      { caller, signal }: CallContext,
      send: Send<AssignmentsMessage>,
    ): Promise<void> => dispatcher.assignments(request, { caller, signal, send }),
    Tasks: (
      request: TasksRequest,
      { caller, signal }: CallContext,
      send: Send<TasksMessage>,
    ): Promise<void> => dispatcher.tasks(request, { caller, signal, send }),
    Heartbeat: (request: HeartbeatRequest, { caller }: CallContext): HeartbeatResponse =>
      unwrap(dispatcher.heartbeat(request, caller)),
    UpdateTaskStatus: (
      request: UpdateTaskStatusRequest,
      { caller }: CallContext,
    ): UpdateTaskStatusResponse => unwrap(dispatcher.updateTaskStatus(request, caller)),
    UpdateVolumeStatus: (
      request: UpdateVolumeStatusRequest,
      { caller }: CallContext,
    ): UpdateVolumeStatusResponse => unwrap(dispatcher.updateVolumeStatus(request, caller)),
  };
  addService(server, "Dispatcher", handlers, { ...options, atOnce: ["Heartbeat"] });
}
