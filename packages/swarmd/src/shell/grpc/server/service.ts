// Binds plain handlers to gRPC. Clients are authorized before a handler runs, refusals become statuses, and handlers
// see only plain values.
import type { Server, UntypedHandleCall } from "@grpc/grpc-js";
import {
  getCodec,
  grpcServiceDefinition,
  type Method,
  type Services,
  services,
} from "@swarmkit/proto";
import type { MessageTypes } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../forward/leader-route.ts";
import { RpcError } from "../rpc-error.ts";
import { type AnyHandler, type Binding, bindCall } from "./bound-call.ts";
import type { CallContext, Gate } from "./call-context.ts";
import { addQuickCall } from "./quick-call.ts";

/** Returns a response, either as a value or already encoded. */
export type UnaryHandler<Request, Response> = (
  request: Request,
  context: CallContext,
) => Promise<Response | Uint8Array> | Response;

/** Writes to a server stream, which ends when the handler's promise settles. */
export type StreamHandler<Request, Response> = (
  request: Request,
  context: CallContext,
  send: (message: Response) => void,
) => Promise<void>;

/**
 * Reads a client stream and returns one response. The iterable throws if the client disconnects or sends a malformed
 * message. Reading slowly applies backpressure.
 */
export type ClientStreamHandler<Request, Response> = (
  messages: AsyncIterable<Request>,
  context: CallContext,
) => Promise<Response>;

/** Handles a bidirectional stream. */
export type BidiHandler<Request, Response> = (
  messages: AsyncIterable<Request>,
  context: CallContext,
  send: (message: Response) => void,
) => Promise<void>;

type MessageOf<Name> = Name extends keyof MessageTypes ? MessageTypes[Name] : never;

/** The handlers of a service. Omitted methods return UNIMPLEMENTED to authorized clients. */
export type ServiceHandlers<Name extends keyof Services> = {
  readonly [M in keyof Services[Name]]?: Services[Name][M] extends Method<infer Q, infer R>
    ? Services[Name][M]["clientStreaming"] extends true
      ? ClientStreamHandler<MessageOf<Q>, MessageOf<R>> | BidiHandler<MessageOf<Q>, MessageOf<R>>
      : UnaryHandler<MessageOf<Q>, MessageOf<R>> | StreamHandler<MessageOf<Q>, MessageOf<R>>
    : never;
};

/** Adds a service to a server. With `leader`, its calls are routed to the leader. */
export function addService<Name extends keyof Services>(
  server: Server,
  name: Name,
  handlers: ServiceHandlers<Name>,
  options: {
    readonly gate: Gate;
    readonly log: Logger;
    readonly leader?: LeaderRoute | undefined;
    /** Methods whose handlers are synchronous and need only the request and the client's identity. */
    readonly atOnce?: readonly (keyof Services[Name])[];
  },
): void {
  const service: Readonly<Record<string, Method>> = services[name];
  const atOnce: ReadonlySet<unknown> = new Set(options.atOnce);
  const handlerOf = handlers as Readonly<Record<string, AnyHandler | undefined>>;
  for (const [methodName, method] of Object.entries(service)) {
    const handler = handlerOf[methodName] ?? refuseUnbuilt(method);
    addMethod(server, { method, handler, ...options }, { isAtOnce: atOnce.has(methodName) });
  }
}

/** Adds one method to a server. */
export function addMethod(
  server: Server,
  binding: Binding,
  options: { readonly isAtOnce: boolean },
): void {
  const { method } = binding;
  if (!method.clientStreaming && !method.serverStreaming) addQuickCall(server, binding, options);
  // The library would answer any client's malformed request with an internal error and no reason. Decoding therefore
  // waits until the client is authorized and the call is known to be served here.
  const requestDeserialize = (bytes: Buffer): Buffer => bytes;
  const standard = grpcServiceDefinition({ method }).method;
  const { encodeTransient } = getCodec(method.response);
  // The library copies each response into a frame at once.
  const responseSerialize = (response: Parameters<typeof standard.responseSerialize>[0]): Buffer =>
    standard.responseSerialize(
      response instanceof Uint8Array ? response : encodeTransient(response),
    );
  const definition = { ...standard, requestDeserialize, responseSerialize };
  server.addService({ method: definition }, { method: bindCall(binding) as UntypedHandleCall });
}

/** The library's default response would reveal to unauthorized clients which methods are implemented. */
function refuseUnbuilt({ path }: Method): AnyHandler {
  return () => {
    throw new RpcError("unimplemented", `${path} is not implemented in this version of swarmd`);
  };
}
