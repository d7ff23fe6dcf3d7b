// The Events gRPC service.
import type { Server } from "@grpc/grpc-js";
import type { ListEventsRequest, ListEventsResponse } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { EventApi } from "../api/event-api.ts";

export function addEventService(
  server: Server,
  events: EventApi,
  options: { readonly gate: Gate; readonly log: Logger },
): void {
  const ListEvents = (request: ListEventsRequest): Promise<ListEventsResponse> =>
    events.list(request);
  addService(server, "Events", { ListEvents }, options);
}
