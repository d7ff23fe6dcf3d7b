// The gRPC services for task logs: Logs for subscribers and LogBroker for nodes.
import type { Server } from "@grpc/grpc-js";
import type {
  PublishLogsMessage,
  SubscribeLogsMessage,
  SubscribeLogsRequest,
  SubscriptionMessage,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { LogApi } from "../api/log-api.ts";

export function addLogServices(
  server: Server,
  logs: LogApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const SubscribeLogs = (
    request: SubscribeLogsRequest,
    context: CallContext,
    send: (message: SubscribeLogsMessage) => void,
  ): Promise<void> => sendAll(logs.subscribe(request, context.signal), context, send);
  const ListenSubscriptions = (
    _: unknown,
    { caller, signal }: CallContext,
    send: (message: SubscriptionMessage) => void,
  ): Promise<void> => logs.listen(caller.nodeId, signal, send);
  const PublishLogs = async (
    messages: AsyncIterable<PublishLogsMessage>,
    { caller }: CallContext,
  ): Promise<object> => {
    await logs.publish(caller.nodeId, messages);
    return {};
  };
  addService(server, "Logs", { SubscribeLogs }, options);
  addService(server, "LogBroker", { ListenSubscriptions, PublishLogs }, options);
}
