// The Control API over gRPC.
import type { Server } from "@grpc/grpc-js";
import { services } from "@swarmkit/proto";
import {
  type ControlMethod,
  type ControlRequest,
  type ControlResponse,
  controlMethods,
} from "../../../core/control/handlers.ts";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { ControlApi } from "../api/control-api.ts";
import { encodeLongAnswer } from "./encode-long-answer.ts";

type Handler<M extends ControlMethod> = (
  request: ControlRequest<M>,
) => Promise<ControlResponse<M> | Uint8Array>;

export function addControlService(
  server: Server,
  control: ControlApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const bind = <M extends ControlMethod>(method: M): Handler<M> => {
    const { response } = services.Control[method];
    return async (request) =>
      await encodeLongAnswer(response, unwrap(await control.call(method, request)));
  };
  // Object.fromEntries loses the relation between each key and its value type.
  const handlers = Object.fromEntries(controlMethods.map((method) => [method, bind(method)])) as {
    readonly [M in ControlMethod]: Handler<M>;
  };
  addService(server, "Control", handlers, options);
}
