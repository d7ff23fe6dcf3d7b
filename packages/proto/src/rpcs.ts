// The RPCs of all services by name. The generator checks that no two services use the same name.
import { type Rpcs, services } from "../gen/services.ts";
import type { MessageName, MessageTypes } from "../gen/types.ts";
import type { Method } from "./method.ts";

export type RpcName = keyof Rpcs;

/** Without a prototype, V8 does not create a hidden class for each added property. */
export const rpcs: Rpcs = Object.assign(Object.create(null), ...Object.values(services));

export type RpcRequest<Name extends RpcName> = MessageTypes[Rpcs[Name]["request"]];
export type RpcResponse<Name extends RpcName> = MessageTypes[Rpcs[Name]["response"]];

type NamesOf<Kind> = { [Name in RpcName]: Rpcs[Name] extends Kind ? Name : never }[RpcName];

/** The RPCs with one request and one response. */
export type UnaryRpc = NamesOf<Method<MessageName, MessageName, false, false>>;
/** The RPCs with one request and a stream of responses. */
export type ServerStreamingRpc = NamesOf<Method<MessageName, MessageName, false, true>>;
