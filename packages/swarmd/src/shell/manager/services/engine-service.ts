// The gRPC services that proxy requests to nodes' engines: Engines for users, EngineRelay for managers and
// EngineExchanges for nodes.
import type { Server } from "@grpc/grpc-js";
import type {
  EngineAnswer,
  EngineRequest,
  ExchangeNotice,
  ListenExchangesRequest,
} from "@swarmkit/proto/types";
import type { Caller, Peer } from "../../../core/ca/authorize.ts";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { EngineApi } from "../api/engine-api.ts";
import type { ExchangeApi } from "../api/exchange-api.ts";

/** Adds the service for users. Each manager accepts the call itself, because it knows the client's identity. */
export function addEngineService(
  server: Server,
  engines: Pick<EngineApi, "relay">,
  options: { readonly gate: Gate; readonly log: Logger },
): void {
  const CallEngine = (
    requests: AsyncIterable<EngineRequest>,
    context: CallContext,
    send: (answer: EngineAnswer) => void,
  ): Promise<void> => {
    const { caller, signal } = context;
    const socket = caller.isLocal ? "control socket" : "port for nodes";
    const peer = toPeer(caller, options.gate.context.organization);
    const answers = engines.relay(requests, { peer, socket, signal, deadlineMs: Infinity });
    return sendAll(answers, context, send);
  };
  addService(server, "Engines", { CallEngine }, options);
}

export function addExchangeService(
  server: Server,
  exchanges: ExchangeApi,
  options: { readonly gate: Gate; readonly log: Logger; readonly leader: LeaderRoute },
): void {
  const RequestExchange = (
    requests: AsyncIterable<EngineRequest>,
    context: CallContext,
    send: (answer: EngineAnswer) => void,
  ): Promise<void> => sendAll(exchanges.request(requests, context.signal), context, send);
  const ListenExchanges = (
    _: ListenExchangesRequest,
    { caller, signal }: CallContext,
    send: (notice: ExchangeNotice) => void,
  ): Promise<void> => exchanges.listen(caller.nodeId, signal, send);
  const AnswerExchange = (
    answers: AsyncIterable<EngineAnswer>,
    context: CallContext,
    send: (request: EngineRequest) => void,
  ): Promise<void> => exchanges.answer(context.caller.nodeId, answers, context, send);
  addService(server, "EngineRelay", { RequestExchange }, options);
  addService(server, "EngineExchanges", { ListenExchanges, AnswerExchange }, options);
}

/** Rebuilds the peer from the authorized client. */
function toPeer({ address, isLocal, nodeId, role }: Caller, organization: string): Peer {
  if (isLocal) return { kind: "local", address };
  const roles = role === undefined ? [] : [role];
  return { kind: "node", address, certificate: { nodeId, roles, organization } };
}
