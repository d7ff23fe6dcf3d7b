// All user requests to a manager, independent of the protocol and of which manager is the leader.
//
// The gRPC services do not use this class. They call its components directly and forward requests to the leader without
// decoding them.
import { type Method, services } from "@swarmkit/proto";
import type {
  AttachContainerRequest,
  AttachContainerResponse,
  GetUnlockKeyResponse,
  ListEventsRequest,
  ListEventsResponse,
  ResolveImageRequest,
  ResolveImageResponse,
  SubscribeLogsMessage,
  SubscribeLogsRequest,
  WatchMessage,
  WatchRequest,
} from "@swarmkit/proto/types";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import type {
  ControlMethod,
  ControlRequest,
  ControlResponse,
} from "../../../core/control/handlers.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { identify, LeaderClient, type Origin } from "../../grpc/forward/leader-client.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { ImageDescription } from "../registry/registry-client.ts";
import type { AttachmentApi } from "./attachment-api.ts";
import type { CaApi } from "./ca-api.ts";
import type { ControlApi } from "./control-api.ts";
import type { EngineApi, EngineCall, EngineCaller, EngineReply } from "./engine-api.ts";
import type { EventApi } from "./event-api.ts";
import type { ImageApi } from "./image-api.ts";
import type { LogApi } from "./log-api.ts";
import type { WatchApi } from "./watch-api.ts";

export interface ManagerApiParts {
  readonly attachments: Pick<AttachmentApi, "attachContainer">;
  readonly certificates: Pick<CaApi, "getUnlockKey">;
  readonly control: Pick<ControlApi, "call">;
  readonly engines: Pick<EngineApi, "exchange">;
  readonly events: Pick<EventApi, "list">;
  readonly images: Pick<ImageApi, "describe" | "resolve">;
  readonly logs: Pick<LogApi, "subscribe">;
  readonly watches: Pick<WatchApi, "watch">;
  readonly view: () => ReadView;
  readonly leader: LeaderRoute;
  readonly authorization: AuthorizationContext;
}

export class ManagerApi {
  readonly #parts: ManagerApiParts;
  readonly #leader: LeaderClient;

  constructor(parts: ManagerApiParts) {
    this.#parts = parts;
    this.#leader = new LeaderClient(parts.leader, parts.authorization);
  }

  /** Calls the Control API. The request is a complete message, as created by the codecs. */
  call<M extends ControlMethod>(
    method: M,
    request: ControlRequest<M>,
    caller: Origin,
  ): Promise<Outcome<ControlResponse<M>>> {
    const call = { method: services.Control[method], request, origin: caller };
    return this.#leader.call(call, () => this.#parts.control.call(method, request));
  }

  attachContainer(
    request: AttachContainerRequest,
    caller: Origin,
  ): Promise<Outcome<AttachContainerResponse>> {
    const call = { method: services.Containers.AttachContainer, request, origin: caller };
    return this.#leader.call(call, () => this.#parts.attachments.attachContainer(request));
  }

  /** Returns the unlock key, which is empty if autolock is disabled. */
  unlockKey(caller: Origin): Promise<Outcome<GetUnlockKeyResponse>> {
    const call = { method: services.CA.GetUnlockKey, request: {}, origin: caller };
    return this.#leader.call(call, () => this.#parts.certificates.getUnlockKey());
  }

  /** Resolves an image reference. Each manager queries the registry itself; see `ImageApi`. */
  async resolveImage(request: ResolveImageRequest, caller: Origin): Promise<ResolveImageResponse> {
    this.#identify(services.Images.ResolveImage, caller);
    return await this.#parts.images.resolve(request, caller.signal);
  }

  async describeImage(request: ResolveImageRequest, caller: Origin): Promise<ImageDescription> {
    this.#identify(services.Images.ResolveImage, caller);
    return await this.#parts.images.describe(request, caller.signal);
  }

  /** Proxies a request to a node's Docker Engine; see `EngineApi`. */
  exchange(nodeId: string, call: EngineCall, caller: EngineCaller): Promise<EngineReply> {
    return this.#parts.engines.exchange(nodeId, call, caller);
  }

  /** Computes statistics from this manager's own copy of the store, which may lag behind the leader's. */
  measure<T>(compute: (view: ReadView) => T, caller: Origin): T {
    this.#identify(services.Control.ListTasks, caller);
    return compute(this.#parts.view());
  }

  /** Streams task logs. Ends with a `RefusalError` if the request is rejected or some logs are missing. */
  logs(request: SubscribeLogsRequest, caller: Origin): AsyncIterable<SubscribeLogsMessage> {
    const call = { method: services.Logs.SubscribeLogs, request, origin: caller };
    return this.#leader.stream(call, (signal) => this.#parts.logs.subscribe(request, signal));
  }

  /** Streams changes to the store; see `WatchApi`. Each manager serves these itself. */
  async *watch(
    request: WatchRequest,
    caller: Origin,
  ): AsyncGenerator<WatchMessage, void, undefined> {
    this.#identify(services.Watch.Watch, caller);
    yield* this.#parts.watches.watch(request, caller.signal);
  }

  /** Searches this manager's event history; see `EventApi`. */
  async listEvents(
    request: ListEventsRequest,
    caller: Pick<Origin, "peer">,
  ): Promise<ListEventsResponse> {
    this.#identify(services.Events.ListEvents, caller);
    return await this.#parts.events.list(request);
  }

  #identify(method: Method, { peer }: Pick<Origin, "peer">): void {
    identify(method, peer, this.#parts.authorization);
  }
}
