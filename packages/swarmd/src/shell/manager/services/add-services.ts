// Binds the RPC table and the Raft services to a gRPC server.
import type { Server } from "@grpc/grpc-js";
import { rpcs, services } from "@swarmkit/proto";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { AnyHandler } from "../../grpc/server/bound-call.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { addMethod } from "../../grpc/server/service.ts";
import type { Apis } from "../api/apis.ts";
import type { AnyRow } from "../api/rpc.ts";
import { rpcTable, type TableRpc } from "../api/rpc-table.ts";
import { bindRpc } from "../api/serve-rpc.ts";
import { addRaftService, type RaftInbox } from "../transport/raft-service.ts";
import { encodeLongAnswer } from "./encode-long-answer.ts";
import type { HealthService } from "./health-service.ts";

export interface ManagerServices {
  readonly apis: Apis;
  /** Receives Raft messages. */
  readonly inbox: RaftInbox;
  readonly leader: LeaderRoute;
  readonly authorization: AuthorizationContext;
  readonly log: Logger;
}

interface Listener {
  readonly isRemote: boolean;
  readonly peerOf: Gate["peerOf"];
  readonly health: HealthService;
}

const tableRpcs = Object.keys(rpcTable) as readonly TableRpc[];
const localRpcs = tableRpcs.filter((name) => !(name in services.RaftMembership));

/** Adds all services to a listener's server. The Raft services are added only to the remote listener. */
export function addServices(
  server: Server,
  { health, isRemote, peerOf }: Listener,
  { apis, authorization, inbox, leader, log }: ManagerServices,
): void {
  const gate: Gate = { context: authorization, peerOf };
  addRpcs(server, apis, { gate, log, leader }, isRemote ? tableRpcs : localRpcs);
  // A manager that was down may still see a promoted node as a worker, and may learn of the promotion from that very
  // node. Raft calls are therefore authorized by certificate alone.
  const { isDemoted: _, ...byCertificate } = authorization;
  const raftGate: Gate = { context: byCertificate, peerOf };
  health.addTo(server, { gate: raftGate, log });
  if (isRemote) addRaftService(server, { gate: raftGate, log, inbox });
}

/** Adds rows of the RPC table. Without `leader`, this server handles every call itself. */
export function addRpcs(
  server: Server,
  apis: Apis,
  {
    gate,
    leader,
    log,
  }: { readonly gate: Gate; readonly log: Logger; readonly leader?: LeaderRoute | undefined },
  names: readonly TableRpc[] = tableRpcs,
): void {
  for (const name of names) {
    const row: AnyRow = rpcTable[name];
    const handler = toHandler(name, row, apis);
    const binding = {
      method: rpcs[name],
      handler,
      gate,
      log,
      leader: row.runsOn === "leader" ? leader : undefined,
    };
    addMethod(server, binding, { isAtOnce: row.kind === "shell" && row.isSynchronous === true });
  }
}

function toHandler(name: TableRpc, row: AnyRow, apis: Apis): AnyHandler {
  const serve = bindRpc(name);
  const { response, serverStreaming } = rpcs[name];
  const run: AnyHandler = (input, call, send) => serve(apis, input, call, send);
  if (row.kind === "read") {
    return async (input, call, send) =>
      await encodeLongAnswer(response, (await run(input, call, send)) as object);
  }
  if (!serverStreaming) return run;
  return (input, call, send) => {
    const result = run(input, call, send) as AsyncIterable<unknown> | Promise<void>;
    return result instanceof Promise ? result : sendAll(result, call, send);
  };
}
