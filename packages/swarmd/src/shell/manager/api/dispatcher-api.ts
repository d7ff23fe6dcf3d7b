// The leader's API for agents, independent of the protocol. Owns the agents' streams and a timer, and performs the
// core's effects.
import type {
  AssignmentsMessage,
  AssignmentsRequest,
  HeartbeatRequest,
  HeartbeatResponse,
  SessionMessage,
  SessionRequest,
  TasksMessage,
  TasksRequest,
  UpdateTaskStatusRequest,
  UpdateTaskStatusResponse,
  UpdateVolumeStatusRequest,
  UpdateVolumeStatusResponse,
} from "@swarmkit/proto/types";
import { toDuration } from "@swarmkit/spec";
import type { Caller } from "../../../core/ca/authorize.ts";
import type { SecretRequest } from "../../../core/dispatcher/driver-secrets.ts";
import type {
  DispatcherEffect,
  DispatcherEffects,
  OpenAssignmentsInput,
  StreamId,
} from "../../../core/dispatcher/effects.ts";
import { LeaderDispatcher } from "../../../core/dispatcher/leader-dispatcher.ts";
import { describeNodeChange } from "../../../core/dispatcher/node-changes.ts";
import type { IdSource } from "../../../core/lib/ids.ts";
import type { Load } from "../../../core/lib/load.ts";
import { type Outcome, succeed } from "../../../core/lib/outcome.ts";
import type { Prng } from "../../../core/lib/prng.ts";
import type { ClusterMember } from "../../../core/model/cluster-member.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import type { Logger } from "../../base/log.ts";
import { hostOfPeer } from "../../base/net/address.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { SecretProvider } from "../../plugins/secret-provider.ts";
import type { StoreClient } from "../store/store-client.ts";

export interface DispatcherApiOptions {
  readonly store: StoreClient;
  readonly nodeId: string;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly prng: Prng;
  readonly log: Logger;
  /** Returns the current managers that agents can connect to. */
  readonly managers: () => readonly Pick<ClusterMember, "addr" | "nodeId" | "reachability">[];
  /** Fetches the values of secrets that use a driver. */
  readonly secrets: Pick<SecretProvider, "get">;
}

/** A response stream to an agent. */
export interface AgentStream<Message> {
  readonly caller: Caller;
  /** Aborted when the agent disconnects. */
  readonly signal: AbortSignal;
  readonly send: (message: Message) => void;
}

type StreamMessage = SessionMessage | AssignmentsMessage | TasksMessage;

interface Stream {
  send(message: StreamMessage): void;
  fail(error: RefusalError): void;
}

export class DispatcherApi {
  readonly #options: DispatcherApiOptions;
  readonly #streams = new Map<StreamId, Stream>();
  readonly #timer: DeadlineTimer;
  readonly #dispatcher: LeaderDispatcher;

  constructor(options: DispatcherApiOptions) {
    this.#options = options;
    const { clock, ids, nodeId: leaderId, prng, store } = options;
    this.#dispatcher = new LeaderDispatcher({
      ids,
      prng,
      leaderId,
      now: () => clock.now(),
      store: {
        view: () => store.view(),
        batch: (run) => store.batch(run),
        readFresh: (done) => void store.readFresh().then(done),
      },
    });
    this.#timer = new DeadlineTimer(clock, {
      nextDeadline: () => this.#dispatcher.nextDeadline(),
      tick: () => this.#perform(this.#dispatcher.tick()),
    });
  }

  get loads(): readonly Load[] {
    return this.#dispatcher.loads;
  }

  /** Called when this manager becomes the leader. */
  start(): void {
    this.#dispatcher.start();
    this.managersChanged();
  }

  /** Called when the set of managers, their addresses or their reachability changes. */
  managersChanged(): void {
    const managers = this.#options.managers();
    const peers = managers.map(({ nodeId, addr }) => ({ nodeId, addr }));
    this.#perform(this.#dispatcher.setManagers(peers));
    const unreachable = managers.filter(({ reachability }) => reachability === "UNREACHABLE");
    this.#perform(this.#dispatcher.setUnreachable(unreachable.map(({ nodeId }) => nodeId)));
  }

  handle(commit: Commit): void {
    for (const event of commit.events) {
      const change = describeNodeChange(event);
      if (change)
        this.#options.log[change.to === "DOWN" ? "warn" : "info"](
          "a node's state has changed",
          change,
        );
    }
    this.#perform(this.#dispatcher.handle(commit));
  }

  /** Disconnects the agents so that they find the next leader. */
  stop(): void {
    this.#perform(this.#dispatcher.stop());
  }

  /**
   * Registers an agent and streams swarm information to it until the signal is aborted. Like the other streams, rejects
   * with a `RefusalError` when the agent must register again, here or with another manager.
   */
  session(
    { description, sessionId }: SessionRequest,
    stream: AgentStream<SessionMessage>,
  ): Promise<void> {
    const { address, forwardedBy, nodeId } = stream.caller;
    return this.#hold(stream, (streamId) => {
      const input = { streamId, nodeId, address: hostOfPeer(address), description, sessionId };
      this.#perform(this.#dispatcher.openSession({ ...input, forwardedBy }));
    });
  }

  /** Streams a node's tasks and their dependencies to its agent. */
  assignments(
    { sessionId }: AssignmentsRequest,
    stream: AgentStream<AssignmentsMessage>,
  ): Promise<void> {
    return this.#holdAssignments({ sessionId, form: "assignments" }, stream);
  }

  /** Streams only the tasks, for agents that do not support assignments. */
  tasks({ sessionId }: TasksRequest, stream: AgentStream<TasksMessage>): Promise<void> {
    return this.#holdAssignments({ sessionId, form: "tasks" }, stream);
  }

  heartbeat({ sessionId }: HeartbeatRequest, { nodeId }: Caller): Outcome<HeartbeatResponse> {
    const beat = this.#dispatcher.heartbeat({ nodeId, sessionId });
    if (!beat.ok) return beat;
    this.#timer.arm();
    return succeed({ period: toDuration(beat.value.periodMs) });
  }

  updateTaskStatus(
    { sessionId, updates }: UpdateTaskStatusRequest,
    { nodeId }: Caller,
  ): Outcome<UpdateTaskStatusResponse> {
    const update = this.#dispatcher.updateTaskStatus({ nodeId, sessionId, updates });
    if (!update.ok) return update;
    this.#timer.arm();
    return succeed({});
  }

  updateVolumeStatus(
    { sessionId, updates }: UpdateVolumeStatusRequest,
    { nodeId }: Caller,
  ): Outcome<UpdateVolumeStatusResponse> {
    const update = this.#dispatcher.updateVolumeStatus({ nodeId, sessionId, updates });
    return update.ok ? succeed({}) : update;
  }

  #holdAssignments<Message extends AssignmentsMessage | TasksMessage>(
    request: Pick<OpenAssignmentsInput, "sessionId" | "form">,
    stream: AgentStream<Message>,
  ): Promise<void> {
    const { nodeId } = stream.caller;
    return this.#hold(stream, (streamId) => {
      const input = { ...request, streamId, nodeId };
      this.#dispatcher.openAssignments(input, (effects) => this.#perform(effects));
    });
  }

  /** Keeps a stream open until the core closes it or the agent disconnects. */
  async #hold<Message extends StreamMessage>(
    { signal, send }: AgentStream<Message>,
    open: (streamId: StreamId) => void,
  ): Promise<void> {
    // When thousands of agents connect at once, many time out before they are served and no longer need a session.
    if (signal.aborted) return;
    const streamId = this.#dispatcher.nextStreamId();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    // The core sends each stream only messages of its own type, so the cast is safe.
    this.#streams.set(streamId, { send: send as Stream["send"], fail: reject });
    const leave = (): void => {
      this.#dispatcher.closeStream(streamId);
      resolve();
    };
    signal.addEventListener("abort", leave, { once: true });
    try {
      open(streamId);
      await promise;
    } finally {
      this.#streams.delete(streamId);
    }
  }

  #perform(effects: DispatcherEffects): void {
    for (const effect of effects) {
      const stream = this.#streams.get(effect.streamId);
      if (effect.kind === "clone-found") this.#logClone(effect);
      else if (effect.kind === "request-secret")
        void this.#requestSecret(effect.streamId, effect.request);
      else if (effect.kind === "close") stream?.fail(new RefusalError(effect.code, effect.message));
      else stream?.send(effect.message);
    }
    this.#timer.arm();
  }

  #logClone({ clone, original, nodeId: node }: DispatcherEffect & { kind: "clone-found" }): void {
    const what =
      "two hosts have the same node identity, probably because a state directory was copied";
    const remedy =
      "one of them receives no tasks; on the copy, empty the state directory and rejoin the swarm";
    this.#options.log.warn(`${what}: ${remedy}`, {
      node,
      withTasks: original.hostname,
      withTasksAt: original.address,
      withoutTasks: clone.hostname,
      withoutTasksAt: clone.address,
    });
  }

  /** Always reports a result to the core, because the task is waiting for it. */
  async #requestSecret(streamId: StreamId, request: SecretRequest): Promise<void> {
    const { log, secrets } = this.#options;
    const { secret, task } = request;
    const value = await secrets.get(request).catch((error: Error) => {
      const driver = secret.spec.driver?.name;
      const where = { secret: secret.spec.annotations.name, driver, task: task.id };
      log.warn("failed to get a secret from its driver", { ...where, reason: error.message });
      return undefined;
    });
    const answer = { streamId, taskId: task.id, secretId: secret.id, value };
    this.#perform(this.#dispatcher.answerSecret(answer));
  }
}
