// Manages the streams that send endpoint updates to nodes, like the real manager's EndpointApi.
import type { EndpointFollower } from "../../../packages/swarmd/src/core/endpoints/endpoint-follower.ts";
import { EndpointFollowers } from "../../../packages/swarmd/src/core/endpoints/endpoint-followers.ts";
import { splitMessage } from "../../../packages/swarmd/src/core/endpoints/split-message.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import type { AgentStream } from "./dispatcher-host.ts";
import type { SimManager } from "./manager.ts";

/** Changes within this interval are sent in one batch. */
const gatherMs = 20;

export class EndpointHost {
  readonly #manager: SimManager;
  readonly #followers = new EndpointFollowers();
  readonly #streams = new Map<EndpointFollower, AgentStream>();
  readonly #gathering = new Set<EndpointFollower>();

  constructor(manager: SimManager) {
    this.#manager = manager;
  }

  open(stream: AgentStream, knownIndex: number): void {
    const follower = this.#followers.add(stream.agent.name, knownIndex, this.#manager.view());
    this.#streams.set(follower, stream);
    this.tell(follower);
  }

  handle(commit: Commit): void {
    if (this.#streams.size === 0) return;
    for (const follower of this.#followers.handle(commit, this.#manager.view())) {
      if (this.#gathering.has(follower)) continue;
      this.#gathering.add(follower);
      this.#manager.options.world.post(gatherMs, this.#manager, "endpoints-changed", follower);
    }
  }

  tell(follower: EndpointFollower): void {
    this.#gathering.delete(follower);
    const stream = this.#streams.get(follower);
    if (stream === undefined) return;
    const message = this.#followers.nextMessage(follower, this.#manager.replica.appliedIndex);
    const parts = message === undefined ? [] : splitMessage(message);
    for (const part of parts) this.#manager.sendOnStream(stream, part);
  }

  close(stream: AgentStream): void {
    for (const [follower, other] of this.#streams) {
      if (other !== stream) continue;
      this.#streams.delete(follower);
      this.#followers.remove(follower);
    }
  }
}
