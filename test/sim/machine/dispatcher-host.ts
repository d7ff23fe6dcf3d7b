// Manages the dispatcher's streams and sends its messages, like the real manager's DispatcherApi.
import type {
  EndpointsMessage,
  NodeDescription,
  UpdateTaskStatusRequestTaskStatusUpdate,
} from "../../../packages/proto/gen/types.ts";
import type {
  DispatcherEffect,
  DispatcherEffects,
  VolumeStatusInput,
} from "../../../packages/swarmd/src/core/dispatcher/effects.ts";
import { LeaderDispatcher } from "../../../packages/swarmd/src/core/dispatcher/leader-dispatcher.ts";
import { assert } from "../../../packages/swarmd/src/core/lib/assert.ts";
import type { Outcome } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import type { Endpoint } from "../engine/network.ts";
import type { SimManager } from "./manager.ts";

/** A server stream to an agent. Messages arrive in order, or the stream breaks. */
export interface AgentStream {
  readonly agent: Endpoint;
  /** The manager that serves the stream: the leader at the time it was opened. */
  manager: Endpoint;
  readonly kind: "session" | "assignments" | "endpoints";
  /** The agent's session number. */
  readonly sessionEpoch: number;
  /** The agent's number for an assignments stream. */
  readonly stream: number;
  id: number;
  lastArrivalMs: number;
  isOver: boolean;
}

/** A message on a stream. Undefined marks the end of the stream. */
export type StreamMessage =
  Extract<DispatcherEffect, { readonly message: object }>["message"] | EndpointsMessage | undefined;

export class DispatcherHost {
  readonly #manager: SimManager;
  readonly #streams = new Map<number, AgentStream>();
  readonly #dispatcher: LeaderDispatcher;

  constructor(manager: SimManager) {
    this.#manager = manager;
    const { ids, nodeId, random } = manager;
    const now = (): number => manager.now();
    this.#dispatcher = new LeaderDispatcher({
      ids,
      prng: random.next,
      leaderId: nodeId,
      now,
      store: {
        view: () => manager.view(),
        batch: (run) => manager.core.store.batch(now(), run),
        readFresh: (done) => manager.core.store.readFresh(done),
      },
    });
  }

  nextDeadline(): number | undefined {
    return this.#dispatcher.nextDeadline();
  }

  start(): void {
    this.#dispatcher.start();
  }

  stop(): void {
    this.#perform(this.#dispatcher.stop());
  }

  handle(commit: Commit): void {
    this.#perform(this.#dispatcher.handle(commit));
  }

  tick(): void {
    this.#perform(this.#dispatcher.tick());
  }

  openSession(
    stream: AgentStream,
    input: { nodeId: string; sessionId: string; description: NodeDescription | undefined },
  ): void {
    const streamId = this.#add(stream);
    const address = `10.0.0.${input.nodeId.split("-").at(-1)}`;
    this.#perform(this.#dispatcher.openSession({ ...input, streamId, address }));
  }

  openAssignments(stream: AgentStream, input: { nodeId: string; sessionId: string }): void {
    const streamId = this.#add(stream);
    this.#dispatcher.openAssignments({ ...input, streamId }, (effects) => this.#perform(effects));
  }

  heartbeat(call: { nodeId: string; sessionId: string }): Outcome<{ readonly periodMs: number }> {
    return this.#dispatcher.heartbeat(call);
  }

  updateTaskStatus(call: {
    nodeId: string;
    sessionId: string;
    updates: readonly UpdateTaskStatusRequestTaskStatusUpdate[];
  }): Outcome<void> {
    return this.#dispatcher.updateTaskStatus(call);
  }

  updateVolumeStatus(call: VolumeStatusInput): Outcome<void> {
    return this.#dispatcher.updateVolumeStatus(call);
  }

  /** Called when the agent or the network has closed the stream. */
  closeStream(stream: AgentStream): void {
    // Stream IDs are reused after a manager restarts.
    if (this.#streams.get(stream.id) !== stream) return;
    this.#streams.delete(stream.id);
    this.#dispatcher.closeStream(stream.id);
  }

  #add(stream: AgentStream): number {
    stream.id = this.#dispatcher.nextStreamId();
    this.#streams.set(stream.id, stream);
    return stream.id;
  }

  #perform(effects: DispatcherEffects): void {
    for (const effect of effects) {
      const stream = this.#streams.get(effect.streamId);
      assert(effect.kind !== "request-secret", "no secret of the simulator has a driver");
      assert(effect.kind !== "clone-found", "no machine of the simulator is a copy of another");
      if (stream === undefined) continue;
      if (effect.kind === "close") this.#streams.delete(effect.streamId);
      this.#manager.sendOnStream(stream, effect.kind === "close" ? undefined : effect.message);
    }
  }
}
