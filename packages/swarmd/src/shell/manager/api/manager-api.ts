// Runs the RPC table for clients that do not use gRPC. It forwards each call to the leader if necessary. The calls of a
// read-only client are authorized and redacted on this manager, so that this also holds under a leader of an older release.
import {
  type RpcRequest,
  type RpcResponse,
  rpcs,
  type ServerStreamingRpc,
  type UnaryRpc,
} from "@swarmkit/proto";
import type { ResolveImageRequest, Service } from "@swarmkit/proto/types";
import { isRestoreActive, restoreRecords } from "@swarmkit/spec/backups";
import { findInForce } from "@swarmkit/spec/in-force";
import { decide } from "../../../core/access/decide.ts";
import { unredacted } from "../../../core/access/redaction.ts";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import type { Principal } from "../../../core/model/principal.ts";
import { findRecord } from "../../../core/records/records.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { identify, LeaderClient, type Origin } from "../../grpc/forward/leader-client.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { AuditLog } from "../audit/audit-log.ts";
import type { ImageDescription } from "../registry/registry-client.ts";
import type { Apis } from "./apis.ts";
import type { EngineCall, EngineCaller, EngineReply } from "./engine-api.ts";
import { toAction } from "./rpc.ts";
import { rpcTable, type TableRpc } from "./rpc-table.ts";
import { bindRpc, toTarget } from "./serve-rpc.ts";

export type Restorable = Service & { readonly awaitsData: boolean };

export interface ManagerApiParts {
  readonly apis: Apis;
  readonly view: () => ReadView;
  readonly leader: LeaderRoute;
  readonly authorization: AuthorizationContext;
}

/** Requests are complete messages, as created by the codecs. All methods throw a `RefusalError` if they are rejected. */
export class ManagerApi {
  readonly #parts: ManagerApiParts;
  readonly #leader: LeaderClient;

  constructor(parts: ManagerApiParts) {
    this.#parts = parts;
    this.#leader = new LeaderClient(parts.leader, parts.authorization);
  }

  /** For requests that are not RPCs. The RPCs of this class are audited automatically. */
  get audit(): Pick<AuditLog, "record" | "view"> {
    return this.#parts.apis.audit;
  }

  /** Returns the principal that the client has at this moment. */
  identify(peer: Origin["peer"]): Principal {
    return identify(rpcs.CallEngine, peer, this.#parts.authorization).principal;
  }

  async call<Name extends TableRpc & UnaryRpc>(
    name: Name,
    request: RpcRequest<Name>,
    origin: Origin,
  ): Promise<RpcResponse<Name>> {
    const { call, redact, serve } = this.#open<RpcResponse<Name>>(name, request, origin);
    const run = () => serve(origin.signal) as Promise<RpcResponse<Name>>;
    return redact(
      await (rpcTable[name].runsOn === "leader" ? this.#leader.call(call, run) : run()),
    );
  }

  async *stream<Name extends TableRpc & ServerStreamingRpc>(
    name: Name,
    request: RpcRequest<Name>,
    origin: Origin,
  ): AsyncGenerator<RpcResponse<Name>, void, undefined> {
    const { call, redact, serve } = this.#open<RpcResponse<Name>>(name, request, origin);
    const run = (signal: AbortSignal) => serve(signal) as AsyncIterable<RpcResponse<Name>>;
    const messages =
      rpcTable[name].runsOn === "leader" ? this.#leader.stream(call, run) : run(origin.signal);
    for await (const message of messages) yield redact(message);
  }

  /** Like ResolveImage, but returns more than that RPC's response can hold. */
  async describeImage(request: ResolveImageRequest, origin: Origin): Promise<ImageDescription> {
    const { principal } = identify(rpcs.ResolveImage, origin.peer, this.#parts.authorization);
    const action = toAction("ResolveImage", rpcTable.ResolveImage);
    unwrap(decide(principal, action, toTarget(request, this.#parts.view)));
    return await this.#parts.apis.images.describe(request, origin.signal, principal);
  }

  /** Proxies a request to a node's Docker Engine; see `EngineApi`. */
  exchange(nodeId: string, call: EngineCall, caller: EngineCaller): Promise<EngineReply> {
    return this.#parts.apis.engines.exchange(nodeId, call, caller);
  }

  /** Computes statistics from this manager's own copy of the store, which is not redacted and may lag behind. */
  measure<T>(compute: (view: ReadView) => T, origin: Origin): T {
    const { principal } = identify(rpcs.ListTasks, origin.peer, this.#parts.authorization);
    unwrap(
      decide(principal, { verb: "read", resource: "cluster", name: "statistics of the swarm" }),
    );
    return compute(this.#parts.view());
  }

  /** Returns the released version of a service, with the registry credentials that are hidden from a deployer. */
  toRestorable(seen: Service): Restorable {
    const view = this.#parts.view();
    const stored = view.get("service", seen.id);
    // This manager's copy may lag behind.
    const service = stored && stored.specVersion?.index === seen.specVersion?.index ? stored : seen;
    const restore = findRecord(view, restoreRecords, service.spec.annotations.name);
    const awaitsData =
      restore?.serviceId === service.id && (isRestoreActive(restore) || restore.isIncomplete);
    return { ...(findInForce(view, service).pinned ?? service), awaitsData };
  }

  /** Prepares both to forward a call and to serve it here. */
  #open<Response>(name: TableRpc, original: object, origin: Origin) {
    const method = rpcs[name];
    const caller = identify(method, origin.peer, this.#parts.authorization);
    // A user's call is decided by the manager that serves it.
    const redaction =
      origin.peer.kind === "key"
        ? unredacted
        : unwrap(decide(caller.principal, toAction(name, rpcTable[name])));
    const request = redaction.request(method.request, original);
    const send = (): never => {
      throw new Error(`${name} sends its messages to a node, which requires gRPC`);
    };
    const drained = (): Promise<void> => Promise.resolve();
    return {
      call: { method, request, origin },
      serve: (signal: AbortSignal) =>
        bindRpc(name)(this.#parts.apis, request, { caller, signal, drained }, send),
      redact: (response: Response) =>
        redaction.response(method.response, response, original) as Response,
    };
  }
}
