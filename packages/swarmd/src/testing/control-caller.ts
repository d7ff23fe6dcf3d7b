import { getCodec, type RpcRequest, type RpcResponse, type Services } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes } from "@swarmkit/proto/types";
import type { Caller } from "../core/ca/authorize.ts";
import type { ControlContext, RequestContext } from "../core/control/context.ts";
import { type Outcome, refuse, succeed } from "../core/lib/outcome.ts";
import { localPrincipal } from "../core/model/principal.ts";
import { MemoryStore } from "../core/store/memory-store.ts";
import type { TableName, Tables, WriteTransaction } from "../core/store/types.ts";
import { rpcTable } from "../shell/manager/api/rpc-table.ts";
import { testEpoch } from "./builders.ts";

type ControlMethod = keyof Services["Control"];

/** A client of the control socket. */
export const localCaller: Caller = {
  principal: localPrincipal,
  nodeId: "manager1",
  role: "swarm-manager",
  address: "@",
};

export function asLocal(context: ControlContext): RequestContext {
  return { ...context, principal: localCaller.principal, nodeId: localCaller.nodeId };
}

/** Generates the IDs `id-1`, `id-2`, and so on. Random bytes are all 1 on the first call, then all 2, and so on. */
export function aControlContext(context: Partial<ControlContext> = {}): ControlContext {
  let ids = 0;
  let secrets = 0;
  return {
    now: testEpoch,
    ids: () => {
      ids += 1;
      return `id-${ids}`;
    },
    randomBytes: (length) => {
      secrets += 1;
      return new Uint8Array(length).fill(secrets);
    },
    members: [],
    findCertificateExpiry: () => undefined,
    checkRoot: () => succeed(Number.MAX_SAFE_INTEGER),
    ...context,
  };
}

/** Runs the Control API on a private store that commits every write immediately. */
export class ControlCaller {
  readonly store: MemoryStore = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  readonly context: RequestContext;
  #index = 0;

  /** Generates IDs and random bytes with `aControlContext`. */
  constructor(context: Partial<ControlContext> = {}) {
    this.context = asLocal(aControlContext(context));
  }

  /** Calls an RPC. Omitted request fields get their protobuf defaults. */
  call<M extends ControlMethod>(
    method: M,
    init: DeepPartial<RpcRequest<M>>,
  ): Outcome<RpcResponse<M>> {
    const handler = rpcTable[method] as { readonly kind: string; readonly run: unknown };
    const codec = getCodec(`${method}Request` as keyof MessageTypes);
    const request = codec.create(init as DeepPartial<MessageTypes[keyof MessageTypes]>);
    const run = handler.run as (
      request: unknown,
      target: unknown,
      context: RequestContext,
    ) => Outcome<RpcResponse<M>>;
    if (handler.kind === "read") return run(request, this.store.view(), this.context);
    return this.write((tx) => run(request, tx, this.context));
  }

  /** Calls an RPC and returns its response. Throws if the call fails. */
  resultOf<M extends ControlMethod>(method: M, init: DeepPartial<RpcRequest<M>>): RpcResponse<M> {
    const outcome = this.call(method, init);
    if (!outcome.ok) throw new Error(`${method}: ${outcome.message}`);
    return outcome.value;
  }

  /** Inserts objects directly into the store, bypassing the API. */
  add<T extends TableName>(table: T, ...objects: readonly Tables[T][]): this {
    this.write((tx) => {
      for (const object of objects) {
        const result = tx.create(table, object);
        if (!result.ok) throw new Error(result.message);
      }
      return { ok: true, value: undefined };
    });
    return this;
  }

  /** Commits a change that no Control API request makes. */
  change<T>(change: (tx: WriteTransaction) => T): T | undefined {
    const outcome = this.write((tx) => succeed(change(tx)));
    return outcome.ok ? outcome.value : undefined;
  }

  /** Runs a transaction, and commits it unless it is refused. */
  write<T>(change: (tx: WriteTransaction) => Outcome<T>): Outcome<T> {
    this.#index += 1;
    const at = { index: this.#index, now: this.context.now };
    const done = this.store.transact(at, change, ({ ok }) => ok);
    if (!done.ok) return refuse("internal", done.message);
    if (done.proposal !== undefined) this.store.commit(done.proposal);
    return done.value;
  }
}
