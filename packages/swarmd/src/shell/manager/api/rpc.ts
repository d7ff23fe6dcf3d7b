// The rows of the RPC table, and the functions that build and run them. Nothing here depends on the client's protocol.
import { type RpcName, type RpcRequest, type RpcResponse, type Rpcs, rpcs } from "@swarmkit/proto";
import type { Action, ResourceType, Verb } from "../../../core/access/action.ts";
import type { Need, RequestContext } from "../../../core/control/context.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import { authorOf } from "../../../core/model/author.ts";
import type { ReadView, WriteTransaction } from "../../../core/store/types.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { Apis } from "./apis.ts";
import type { Call } from "./call.ts";

/** Rejects a request by throwing a `RefusalError`. A stream's handler yields its messages, or else calls `send`. */
type Handler<Input, Result, Message> = (
  apis: Apis,
  input: Input,
  call: Call,
  send: (message: Message) => void,
) => Result;

type StoreHandler<Request, Store, Response> = (
  request: Request,
  store: Store,
  context: RequestContext,
) => Outcome<Response>;

interface Rule {
  readonly verb: Verb;
  readonly resource: ResourceType;
  /** A manager that is not the leader forwards the call, unless any manager can serve it. */
  readonly runsOn: "leader" | "any-manager";
}

interface ReadRow<Request, Response> extends Rule {
  readonly kind: "read";
  readonly run: StoreHandler<Request, ReadView, Response>;
}

interface WriteRow<Request, Response> extends Rule {
  readonly kind: "write";
  readonly run: StoreHandler<Request, WriteTransaction, Response>;
  /** Returns the work to do before the transaction. */
  readonly needs: ((request: Request) => Need | undefined) | undefined;
}

interface ShellRow<Handle> extends Rule {
  readonly kind: "shell";
  readonly handle: Handle;
  /** True if the handler returns its response without waiting, which allows a faster path. */
  readonly isSynchronous?: true;
}

type Input<Name extends RpcName> = Rpcs[Name]["clientStreaming"] extends true
  ? AsyncIterable<RpcRequest<Name>>
  : RpcRequest<Name>;

/** The row for an RPC. Its handler must match the RPC's messages and streaming mode. */
export type Row<
  Name extends RpcName,
  Response = RpcResponse<Name>,
> = Rpcs[Name]["serverStreaming"] extends true
  ? ShellRow<Handler<Input<Name>, AsyncIterable<Response> | Promise<void>, Response>>
  :
      | ShellRow<Handler<Input<Name>, Promise<Response> | Response, never>>
      | ReadRow<Input<Name>, Response>
      | WriteRow<Input<Name>, Response>;

/** A core function that runs on the leader's committed state, after a quorum has confirmed the leadership. */
export function inView<Request, Response>(
  verb: Verb,
  resource: ResourceType,
  run: NoInfer<StoreHandler<Request, ReadView, Response>>,
): ReadRow<Request, Response> {
  return { kind: "read", verb, resource, runsOn: "leader", run };
}

/** A core function that runs in a transaction on the leader. A refusal discards its changes. */
export function inTransaction<Request, Response>(
  verb: Verb,
  resource: ResourceType,
  run: NoInfer<StoreHandler<Request, WriteTransaction, Response>>,
  needs?: NoInfer<(request: Request) => Need | undefined>,
): WriteRow<Request, Response> {
  return { kind: "write", verb, resource, runsOn: "leader", run, needs };
}

/** A handler that needs I/O or the leader's in-memory state. */
export function onLeader<Handle>(
  verb: Verb,
  resource: ResourceType,
  handle: NoInfer<Handle>,
  options?: { readonly isSynchronous: true },
): ShellRow<Handle> {
  return { kind: "shell", verb, resource, runsOn: "leader", handle, ...options };
}

/** A handler that runs on the manager that receives the call, whose state may lag behind the leader's. */
export function onAnyManager<Handle>(
  verb: Verb,
  resource: ResourceType,
  handle: NoInfer<Handle>,
): ShellRow<Handle> {
  return { kind: "shell", verb, resource, runsOn: "any-manager", handle };
}

/** Any row, for code that handles all RPCs alike. */
export type AnyRow =
  ReadRow<never, object> | WriteRow<never, object> | ShellRow<Handler<never, unknown, unknown>>;

export function toAction(name: RpcName, { verb, resource }: Rule): Action {
  return { verb, resource, name, response: rpcs[name].response };
}

/** Runs a row's handler on this manager. `input` must be what the row's RPC receives. */
export function runRow(
  row: AnyRow,
  apis: Apis,
  input: unknown,
  call: Call,
  send: (message: unknown) => void,
): unknown {
  const request = input as never;
  switch (row.kind) {
    case "read":
      return apis.control.read(row.run, request, call.caller).then(unwrap);
    case "write": {
      const { caller } = call;
      // A manager's own agent also uses the control socket.
      const author = row.verb === "participate" ? "" : authorOf(caller.principal);
      return apis.control
        .write(row.run, request, caller, row.needs?.(request), author)
        .then(unwrap);
    }
    case "shell":
      return row.handle(apis, request, call, send);
  }
}
