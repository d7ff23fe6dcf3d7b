// The route handlers' client for the manager. It fills in request defaults and throws on errors.
import { getCodec, type MessageName } from "@swarmkit/proto";
import type {
  AttachContainerRequest,
  Config,
  DeepPartial,
  ResolveImageRequest,
  ResolveImageResponse,
  Secret,
  SubscribeLogsMessage,
  SubscribeLogsRequest,
  WatchMessage,
  WatchRequest,
} from "@swarmkit/proto/types";
import type {
  ControlMethod,
  ControlRequest,
  ControlResponse,
} from "../../../core/control/handlers.ts";
import type { CommonFilters } from "../../../core/control/select.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { Origin } from "../../grpc/forward/leader-client.ts";
import type { EngineCall, EngineReply } from "../../manager/api/engine-api.ts";
import type { ManagerApi } from "../../manager/api/manager-api.ts";
import type { ImageDescription } from "../../manager/registry/registry-client.ts";
import { ApiProblem } from "../http/api-problem.ts";
import { hideSecrets, matchesDataFilters } from "./hide-secrets.ts";

/** The same request timeout as Docker Engine. */
const answerMsMax: Millis = 20_000;

export class SwarmClient {
  readonly #api: ManagerApi;
  readonly #origin: Omit<Origin, "deadlineMs">;
  readonly #isReadOnly: boolean;

  constructor(
    api: ManagerApi,
    caller: { readonly origin: Omit<Origin, "deadlineMs">; readonly isReadOnly: boolean },
  ) {
    this.#api = api;
    this.#origin = caller.origin;
    this.#isReadOnly = caller.isReadOnly;
  }

  async call<M extends ControlMethod>(
    method: M,
    request: DeepPartial<ControlRequest<M>> = {} as DeepPartial<ControlRequest<M>>,
  ): Promise<ControlResponse<M>> {
    const codec = getCodec(`${method}Request` as MessageName);
    const whole = codec.create(request as never) as ControlRequest<M>;
    const answer = unwrap(await this.#api.call(method, whole, this.#briefly()));
    return this.#isReadOnly ? hideSecrets(answer) : answer;
  }

  /** A read-only client's filters apply to what it may see: at the manager they would confirm a guessed digest. */
  async listSecrets(filters: Partial<CommonFilters>): Promise<readonly Secret[]> {
    if (!this.#isReadOnly) return (await this.call("ListSecrets", { filters })).secrets;
    const { secrets } = await this.call("ListSecrets");
    return secrets.filter((secret) => matchesDataFilters(secret, filters));
  }

  async listConfigs(filters: Partial<CommonFilters>): Promise<readonly Config[]> {
    if (!this.#isReadOnly) return (await this.call("ListConfigs", { filters })).configs;
    const { configs } = await this.call("ListConfigs");
    return configs.filter((config) => matchesDataFilters(config, filters));
  }

  async unlockKey(): Promise<Uint8Array> {
    if (this.#isReadOnly)
      throw new ApiProblem(403, "the unlock key is not available on the read-only socket");
    return unwrap(await this.#api.unlockKey(this.#briefly())).unlockKey;
  }

  resolveImage(request: ResolveImageRequest): Promise<ResolveImageResponse> {
    return this.#api.resolveImage(request, this.#briefly());
  }

  describeImage(request: ResolveImageRequest): Promise<ImageDescription> {
    return this.#api.describeImage(request, this.#briefly());
  }

  /** Returns the ID of the task that connects the container to the network. */
  async attachContainer(request: AttachContainerRequest): Promise<string> {
    return unwrap(await this.#api.attachContainer(request, this.#briefly())).taskId;
  }

  /** `compute` sees the store without redaction, so it must return only statistics. */
  measure<T>(compute: (view: ReadView) => T): T {
    return this.#api.measure(compute, this.#briefly());
  }

  logs(request: DeepPartial<SubscribeLogsRequest>): AsyncIterable<SubscribeLogsMessage> {
    const whole = getCodec("SubscribeLogsRequest").create(request);
    return this.#api.logs(whole, { ...this.#origin, deadlineMs: Infinity });
  }

  watch(request: DeepPartial<WatchRequest>): AsyncIterable<WatchMessage> {
    const whole = getCodec("WatchRequest").create(request);
    return this.#api.watch(whole, { ...this.#origin, deadlineMs: Infinity });
  }

  /** Proxies a request to a node's engine. */
  exchange(nodeId: string, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    const { peer } = this.#origin;
    const caller = { peer, signal, deadlineMs: Infinity, socket: "Docker API" };
    return this.#api.exchange(nodeId, call, caller);
  }

  #briefly(): Origin {
    return { ...this.#origin, deadlineMs: Date.now() + answerMsMax };
  }
}
