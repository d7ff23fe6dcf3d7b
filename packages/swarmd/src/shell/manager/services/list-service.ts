// The Lists gRPC service, for paged lists and task counts.
import type { Server } from "@grpc/grpc-js";
import type {
  CountTasksResponse,
  ListServicesInPagesRequest,
  ListTasksInPagesRequest,
  ServicePage,
  TaskPage,
} from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { ListApi } from "../api/list-api.ts";

export function addListService(
  server: Server,
  lists: ListApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const CountTasks = async (): Promise<CountTasksResponse> => unwrap(await lists.countTasks());
  const ListTasksInPages = (
    request: ListTasksInPagesRequest,
    context: CallContext,
    send: (page: TaskPage) => void,
  ): Promise<void> => sendAll(lists.listTasks(request), context, send);
  const ListServicesInPages = (
    request: ListServicesInPagesRequest,
    context: CallContext,
    send: (page: ServicePage) => void,
  ): Promise<void> => sendAll(lists.listServices(request), context, send);
  const methods = { CountTasks, ListServicesInPages, ListTasksInPages };
  addService(server, "Lists", methods, options);
}
