import { type Method, services } from "@swarmkit/proto";
import type {
  AssignmentsMessage,
  AssignmentsRequest,
  MessageName,
  MessageTypes,
  Timestamp,
  UpdateTaskStatusRequest,
} from "@swarmkit/proto/types";
import type { ManagerFailureCode } from "../../../core/agent/manager-failure.ts";
import { toCompleteSet } from "../../../core/agent/task-list.ts";
import { fromTimestamp, toTimestamp } from "../../../core/lib/time.ts";
import { measureStep, systemClock } from "../../base/clock.ts";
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
  const client = new RpcClient(target, trust);
  // Logs use a separate connection, so that heartbeats are not delayed behind them.
  const outputClient = new RpcClient(target, trust);
  // Exec sessions must outlive the dispatcher session, because a node registers again whenever its description changes.
  const exchangeClient = new RpcClient(target, trust, { callWindowBytes: exchangeWindowBytes });
  const { Dispatcher, Drains, Endpoints, Leftovers, LogBroker, ResourceAllocator } = services;
  const { AnswerExchange, ListenExchanges } = services.EngineExchanges;
  const unary =
    <Q extends MessageName, R extends MessageName>(
      method: Method<Q, R>,
      timeoutMs = callTimeoutMs,
    ) =>
    (request: MessageTypes[Q]) =>
      client.call(method, request, { timeoutMs }).catch(rethrow);
  const stream =
    <Q extends MessageName, R extends MessageName>(method: Method<Q, R>) =>
    (request: MessageTypes[Q], signal: AbortSignal) =>
      translate(client.stream(method, request, signal), rethrow);
  const reached = client.reach().catch(rethrow);
  reached.catch(() => {});
  return {
    reached,
    session: stream(Dispatcher.Session),
    assignments: (request, signal) =>
      translate(followAssignments(client, request, signal), rethrow),
    heartbeat: unary(Dispatcher.Heartbeat),
    updateTaskStatus: (request) => unary(Dispatcher.UpdateTaskStatus)(withTimesOfDay(request)),
    updateVolumeStatus: unary(Dispatcher.UpdateVolumeStatus),
    judgeLeftovers: unary(Leftovers.JudgeLeftovers, judgeTimeoutMs),
    announceShutdown: unary(services.VolumeCopies.AnnounceShutdown),
    reportCopies: unary(services.VolumeCopies.ReportCopies),
    followEndpoints: stream(Endpoints.FollowEndpoints),
    followGateway: stream(services.GatewayNodes.FollowGateway),
    attachNetwork: unary(ResourceAllocator.AttachNetwork),
    detachNetwork: unary(ResourceAllocator.DetachNetwork),
    reportContainerNames: unary(services.ContainerNames.ReportContainerNames),
    reportDrained: unary(Drains.ReportDrained),
    awaitDrained: unary(Drains.AwaitDrained),
    logs: {
      subscriptions: (signal) => stream(LogBroker.ListenSubscriptions)({}, signal),
      publish: (signal) => outputClient.openClientStream(LogBroker.PublishLogs, { signal }),
    },
    exchanges: {
      notices: (signal) => stream(ListenExchanges)({}, signal),
      open: (signal) => exchangeClient.converse(AnswerExchange, signal),
    },
    close: () => {
      client.close();
      outputClient.close();
      exchangeClient.retire();
    },
  };
}

/** Each new session sends all statuses again, and a later step of the clock must not change them. */
const timesOfDay = new WeakMap<Timestamp, Timestamp>();

/** The agent dates statuses by its monotonic clock, because it measures deadlines from them. */
function withTimesOfDay(request: UpdateTaskStatusRequest): UpdateTaskStatusRequest {
  const stepMs = measureStep(systemClock, Date.now());
  const updates = request.updates.map((update) => {
    const { status } = update;
    if (status?.timestamp === undefined) return update;
    const own = status.timestamp;
    const timestamp =
      timesOfDay.get(own) ?? (stepMs === 0 ? own : toTimestamp(fromTimestamp(own) + stepMs));
    timesOfDay.set(own, timestamp);
    return { ...update, status: { ...status, timestamp } };
  });
  return { ...request, updates };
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
