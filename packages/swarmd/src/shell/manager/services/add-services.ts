// Defines a manager's gRPC services, the listeners that serve them, and which are routed to the leader.

import type { Server } from "@grpc/grpc-js";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import type { AdmissionApi } from "../api/admission-api.ts";
import type { AttachmentApi } from "../api/attachment-api.ts";
import type { BackupApi } from "../api/backup-api.ts";
import type { BlobApi } from "../api/blob-api.ts";
import type { ControlApi } from "../api/control-api.ts";
import type { EndpointApi } from "../api/endpoint-api.ts";
import type { EngineApi } from "../api/engine-api.ts";
import type { EventApi } from "../api/event-api.ts";
import type { ImageApi } from "../api/image-api.ts";
import type { LeftoversApi } from "../api/leftovers-api.ts";
import type { ListApi } from "../api/list-api.ts";
import type { MembershipApi } from "../api/membership-api.ts";
import type { PlanApi } from "../api/plan-api.ts";
import type { PushedImageApi } from "../api/pushed-image-api.ts";
import type { VolumeCopiesApi } from "../api/volume-copies-api.ts";
import type { WatchApi } from "../api/watch-api.ts";
import type { GatewayApi } from "../gateway/gateway-api.ts";
import type { GatewayStreams } from "../gateway/gateway-streams.ts";
import type { LeaderServices } from "../leader/leader-services.ts";
import { addRaftService, type RaftInbox } from "../transport/raft-service.ts";
import { addAdmissionService } from "./admission-service.ts";
import { addAttachmentService } from "./attachment-service.ts";
import { addBackupService } from "./backup-service.ts";
import { addCaServices } from "./ca-service.ts";
import { addControlService } from "./control-service.ts";
import { addDispatcherService } from "./dispatcher-service.ts";
import { addDrainService } from "./drain-service.ts";
import { addDryRunService } from "./dry-run-service.ts";
import { addEndpointService } from "./endpoint-service.ts";
import { addEngineService, addExchangeService } from "./engine-service.ts";
import { addEventService } from "./event-service.ts";
import { addGatewayNodeService, addGatewayService } from "./gateway-service.ts";
import type { HealthService } from "./health-service.ts";
import { addImageService } from "./image-service.ts";
import { addLeftoversService } from "./leftovers-service.ts";
import { addListService } from "./list-service.ts";
import { addLogServices } from "./log-service.ts";
import { addPlacementService } from "./placement-service.ts";
import { addBlobService, addPushedImageService } from "./pushed-image-service.ts";
import { addRaftMembershipService } from "./raft-membership-service.ts";
import { addReleaseService } from "./release-service.ts";
import { addUsageService } from "./usage-service.ts";
import { addVolumeCopiesService } from "./volume-copies-service.ts";
import { addWatchService } from "./watch-service.ts";

export interface ManagerServices {
  readonly admission: AdmissionApi;
  readonly attachments: AttachmentApi;
  readonly backups: BackupApi;
  readonly blobs: BlobApi;
  readonly control: ControlApi;
  readonly plans: PlanApi;
  readonly pushedImages: PushedImageApi;
  readonly engines: EngineApi;
  readonly events: EventApi;
  readonly gateway: GatewayApi;
  readonly gatewayStreams: GatewayStreams;
  readonly health: HealthService;
  readonly images: ImageApi;
  readonly leaderServices: Pick<
    LeaderServices,
    "ca" | "dispatcher" | "drains" | "exchanges" | "logs" | "usage"
  >;
  readonly leftovers: LeftoversApi;
  readonly lists: ListApi;
  readonly volumeCopies: VolumeCopiesApi;
  readonly members: MembershipApi;
  readonly watches: WatchApi;
  readonly endpoints: EndpointApi;
  /** Receives Raft messages. */
  readonly inbox: RaftInbox;
  readonly leader: LeaderRoute;
  readonly authorization: AuthorizationContext;
  readonly log: Logger;
}

/** Adds all services to a listener's server. The Raft services are added only to the remote listener. */
export function addServices(
  server: Server,
  side: { readonly isRemote: boolean; readonly peerOf: Gate["peerOf"] },
  services: ManagerServices,
): void {
  const { log, leader } = services;
  const { peerOf } = side;
  const gate: Gate = { context: services.authorization, peerOf };
  // A manager that was down may still see a promoted node as a worker, and may learn of the promotion from that very
  // node. Raft calls are therefore authorized by certificate alone.
  const { isDemoted: _, ...byCertificate } = services.authorization;
  const raftGate: Gate = { context: byCertificate, peerOf };
  const proxied = { gate, log, leader };
  const { ca, dispatcher, drains, exchanges, logs } = services.leaderServices;
  addDispatcherService(server, dispatcher, proxied);
  addCaServices(server, ca, proxied);
  addLogServices(server, logs, proxied);
  addDrainService(server, drains, proxied);
  addExchangeService(server, exchanges, proxied);
  addUsageService(server, services.leaderServices.usage, proxied);
  services.health.addTo(server, { gate: raftGate, log });
  addAdmissionService(server, services.admission, proxied);
  addControlService(server, services.control, proxied);
  addBackupService(server, services.backups, proxied);
  addAttachmentService(server, services.attachments, proxied);
  addLeftoversService(server, services.leftovers, proxied);
  addVolumeCopiesService(server, services.volumeCopies, proxied);
  addDryRunService(server, services.control, proxied);
  addReleaseService(server, services.control, proxied);
  addPlacementService(server, services, proxied);
  addListService(server, services.lists, proxied);
  addWatchService(server, services.watches, { gate, log });
  addEventService(server, services.events, { gate, log });
  addEndpointService(server, services.endpoints, { gate, log });
  addGatewayService(server, services.gateway, proxied);
  addGatewayNodeService(server, services.gatewayStreams, { gate, log });
  addEngineService(server, services.engines, { gate, log });
  addImageService(server, services.images, { gate, log });
  addBlobService(server, services.blobs, { gate, log });
  addPushedImageService(server, services.pushedImages, proxied);
  if (!side.isRemote) return;
  addRaftService(server, { gate: raftGate, log, inbox: services.inbox });
  addRaftMembershipService(server, services.members, proxied);
}
