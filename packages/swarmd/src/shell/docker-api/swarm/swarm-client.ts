// The route handlers' client for the manager. It fills in request defaults and adds the principal and a deadline.
import {
  getCodec,
  type MessageName,
  type RpcName,
  type RpcRequest,
  type RpcResponse,
  rpcs,
  type ServerStreamingRpc,
  type UnaryRpc,
} from "@swarmkit/proto";
import type { DeepPartial, ResolveImageRequest, Service } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { Origin } from "../../grpc/forward/leader-client.ts";
import type { EngineCall, EngineReply } from "../../manager/api/engine-api.ts";
import type { ManagerApi, Restorable } from "../../manager/api/manager-api.ts";
import type { TableRpc } from "../../manager/api/rpc-table.ts";
import type { ImageDescription } from "../../manager/registry/registry-client.ts";
import type { ApiCall } from "../http/route.ts";

/** The same request timeout as Docker Engine. */
const answerMsMax: Millis = 20_000;

export class SwarmClient {
  readonly #api: ManagerApi;
  readonly #origin: Omit<Origin, "deadlineMs">;

  constructor(api: ManagerApi, call: Pick<ApiCall, "address" | "principal" | "signal">) {
    const { address = "docker-api", principal, signal } = call;
    this.#api = api;
    const peer: Origin["peer"] =
      principal.kind === "user"
        ? { kind: "key", keyId: principal.keyId, address }
        : { ...principal, address };
    this.#origin = { peer, signal };
  }

  async call<Name extends TableRpc & UnaryRpc>(
    name: Name,
    request?: DeepPartial<RpcRequest<Name>>,
  ): Promise<RpcResponse<Name>> {
    return await this.#api.call(name, complete(name, request), this.#briefly());
  }

  stream<Name extends TableRpc & ServerStreamingRpc>(
    name: Name,
    request: DeepPartial<RpcRequest<Name>>,
  ): AsyncIterable<RpcResponse<Name>> {
    return this.#api.stream(name, complete(name, request), {
      ...this.#origin,
      deadlineMs: Infinity,
    });
  }

  describeImage(request: ResolveImageRequest): Promise<ImageDescription> {
    return this.#api.describeImage(request, this.#briefly());
  }

  /** `compute` sees the store without redaction, so it must return only statistics. */
  measure<T>(compute: (view: ReadView) => T): T {
    return this.#api.measure(compute, this.#briefly());
  }

  /** The result is not redacted, so it must never reach the client. */
  toRestorable(service: Service): Restorable {
    return this.#api.toRestorable(service);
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

function complete<Name extends RpcName>(name: Name, request: unknown): RpcRequest<Name> {
  return getCodec<MessageName>(rpcs[name].request).create(request ?? {}) as RpcRequest<Name>;
}
