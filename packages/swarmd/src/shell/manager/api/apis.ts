import type {
  CommitImageRequest,
  CommitImageResponse,
  ListAuditRequest,
  ListAuditResponse,
} from "@swarmkit/proto/types";
import type { ReadView } from "../../../core/store/types.ts";
import type { AuditLog } from "../audit/audit-log.ts";
import type { RepositoryApi } from "../backups/repository-api.ts";
import type { DnsProviders } from "../gateway/dns-providers.ts";
import type { GatewayApi } from "../gateway/gateway-api.ts";
import type { GatewayStreams } from "../gateway/gateway-streams.ts";
import type { PullAheadApi } from "../images/pull-ahead-api.ts";
import type { NodeGroupApi } from "../node-groups/node-group-api.ts";
import type { NotifyApi } from "../notify/notify-api.ts";
import type { BlobApi } from "./blob-api.ts";
import type { CaApi } from "./ca-api.ts";
import type { Call } from "./call.ts";
import type { ConnectionDrainApi } from "./connection-drain-api.ts";
import type { ControlApi } from "./control-api.ts";
import type { DiscoveryApi } from "./discovery-api.ts";
import type { DispatcherApi } from "./dispatcher-api.ts";
import type { EndpointApi } from "./endpoint-api.ts";
import type { EngineApi } from "./engine-api.ts";
import type { EventApi } from "./event-api.ts";
import type { ExchangeApi } from "./exchange-api.ts";
import type { ImageApi } from "./image-api.ts";
import type { ImageCheckApi } from "./image-check-api.ts";
import type { JoinApi } from "./join-api.ts";
import type { LeaseApi } from "./lease-api.ts";
import type { ListApi } from "./list-api.ts";
import type { LogApi } from "./log-api.ts";
import type { LogSearchApi } from "./log-search-api.ts";
import type { MembershipApi } from "./membership-api.ts";
import type { PlanApi } from "./plan-api.ts";
import type { ProblemApi } from "./problem-api.ts";
import type { SnapshotApi } from "./snapshot-api.ts";
import type { UsageApi } from "./usage-api.ts";
import type { UserApi } from "./user-api.ts";
import type { WatchApi } from "./watch-api.ts";

/** The components that the handlers in the RPC table use. */
export interface Apis {
  readonly admission: JoinApi;
  readonly audit: AuditLog;
  readonly backups: SnapshotApi;
  readonly blobs: BlobApi;
  readonly ca: CaApi;
  readonly commitImage: (request: CommitImageRequest, call: Call) => Promise<CommitImageResponse>;
  readonly control: ControlApi;
  readonly discovery: DiscoveryApi;
  readonly dispatcher: DispatcherApi;
  readonly drains: ConnectionDrainApi;
  readonly endpoints: EndpointApi;
  readonly engines: EngineApi;
  readonly events: EventApi;
  readonly exchanges: ExchangeApi;
  readonly dnsProviders: DnsProviders;
  readonly gateway: GatewayApi;
  readonly gatewayStreams: GatewayStreams;
  readonly imageChecks: ImageCheckApi;
  readonly images: ImageApi;
  readonly leases: LeaseApi;
  readonly listAudit: (request: ListAuditRequest) => Promise<ListAuditResponse>;
  readonly lists: ListApi;
  readonly logs: LogApi;
  readonly logSearch: LogSearchApi;
  readonly members: MembershipApi;
  readonly nodeGroups: NodeGroupApi;
  readonly notify: NotifyApi;
  readonly plans: PlanApi;
  readonly problems: ProblemApi;
  readonly pullAhead: PullAheadApi;
  readonly repository: RepositoryApi;
  readonly usage: UsageApi;
  readonly users: UserApi;
  /** Returns this manager's committed state. */
  readonly view: () => ReadView;
  readonly watches: WatchApi;
}
