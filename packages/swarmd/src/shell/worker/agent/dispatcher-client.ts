import { services } from "@swarmkit/proto";
import type { AssignmentsMessage, AssignmentsRequest } from "@swarmkit/proto/types";
import type { ManagerFailureCode } from "../../../core/agent/manager-failure.ts";
import { toCompleteSet } from "../../../core/agent/task-list.ts";
import { RpcClient, type Trust } from "../../grpc/client/client.ts";
import { meaningOf } from "../../grpc/client/failure-meaning.ts";
import { exchangeWindowBytes } from "../../grpc/exchange-traffic.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import { type DispatcherConnection, DispatcherError } from "./dispatcher-connection.ts";

/** The timeout for unary calls, in milliseconds. The session usually expires first. */
const callTimeoutMs = 60_000;
/** The timeout for the orphaned task check, in milliseconds. It is short because task starts wait for it. */
const judgeTimeoutMs = 5000;

/** Connects the agent to the manager at `target`. `nodeId` is the agent's own ID. */
export function dialDispatcher(
  target: string,
  trust: Trust,
  nodeId?: string,
): DispatcherConnection {
  const rethrow = (error: unknown): never => {
    if (!(error instanceof RpcError)) throw error;
    throw new DispatcherError(codeOf(error, nodeId), error.message, { cause: error });
  };
  const translated = <T>(messages: AsyncIterable<T>): AsyncIterable<T> =>
    translate(messages, rethrow);
  const client = new RpcClient(target, trust);
  // Logs use a separate connection, so that heartbeats are not delayed behind them.
  const outputClient = new RpcClient(target, trust);
  // Exec sessions must outlive the dispatcher session, because a node registers again whenever its description changes.
  const exchangeClient = new RpcClient(target, trust, { callWindowBytes: exchangeWindowBytes });
  const { Dispatcher, Drains, Endpoints, Leftovers, LogBroker, ResourceAllocator } = services;
  const { AnswerExchange, ListenExchanges } = services.EngineExchanges;
  const options = { timeoutMs: callTimeoutMs };
  const reached = client.reach().catch(rethrow);
  reached.catch(() => {});
  return {
    reached,
    session: (request, signal) => translated(client.stream(Dispatcher.Session, request, signal)),
    assignments: (request, signal) => translated(followAssignments(client, request, signal)),
    heartbeat: (request) => client.call(Dispatcher.Heartbeat, request, options).catch(rethrow),
    updateTaskStatus: async (request) => {
      await client.call(Dispatcher.UpdateTaskStatus, request, options).catch(rethrow);
    },
    updateVolumeStatus: async (request) => {
      await client.call(Dispatcher.UpdateVolumeStatus, request, options).catch(rethrow);
    },
    judgeLeftovers: (request) =>
      client.call(Leftovers.JudgeLeftovers, request, { timeoutMs: judgeTimeoutMs }).catch(rethrow),
    reportCopies: (request) =>
      client.call(services.VolumeCopies.ReportCopies, request, options).catch(rethrow),
    followEndpoints: (request, signal) =>
      translated(client.stream(Endpoints.FollowEndpoints, request, signal)),
    followGateway: (request, signal) =>
      translated(client.stream(services.GatewayNodes.FollowGateway, request, signal)),
    attachNetwork: (request) =>
      client.call(ResourceAllocator.AttachNetwork, request, options).catch(rethrow),
    detachNetwork: async (request) => {
      await client.call(ResourceAllocator.DetachNetwork, request, options).catch(rethrow);
    },
    reportContainerNames: async (request) => {
      await client
        .call(services.ContainerNames.ReportContainerNames, request, options)
        .catch(rethrow);
    },
    reportDrained: async (request) => {
      await client.call(Drains.ReportDrained, request, options).catch(rethrow);
    },
    awaitDrained: async (request) => {
      await client.call(Drains.AwaitDrained, request, options).catch(rethrow);
    },
    logs: {
      subscriptions: (signal) =>
        translated(client.stream(LogBroker.ListenSubscriptions, {}, signal)),
      publish: (signal) => outputClient.openClientStream(LogBroker.PublishLogs, { signal }),
    },
    exchanges: {
      notices: (signal) => translated(client.stream(ListenExchanges, {}, signal)),
      open: (signal) => exchangeClient.converse(AnswerExchange, signal),
    },
    close: () => {
      client.close();
      outputClient.close();
      exchangeClient.retire();
    },
  };
}

/** Falls back to the Tasks stream for Docker 1.12 managers, which lack Assignments (swarmkit agent/session.go). */
async function* followAssignments(
  client: RpcClient,
  request: AssignmentsRequest,
  signal: AbortSignal,
): AsyncGenerator<AssignmentsMessage, void, undefined> {
  const { Assignments, Tasks } = services.Dispatcher;
  try {
    yield* client.stream(Assignments, request, signal);
  } catch (error) {
    if (!(error instanceof RpcError) || error.code !== "unimplemented") throw error;
    for await (const message of client.stream(Tasks, request, signal)) yield toCompleteSet(message);
  }
}

async function* translate<T>(
  messages: AsyncIterable<T>,
  rethrow: (error: unknown) => never,
): AsyncGenerator<T, void, undefined> {
  try {
    yield* messages;
  } catch (error) {
    rethrow(error);
  }
}

function codeOf(error: RpcError, nodeId: string | undefined): ManagerFailureCode {
  const meaning = meaningOf(error, nodeId);
  return meaning === undefined || meaning === "token-needed" ? error.code : meaning;
}
