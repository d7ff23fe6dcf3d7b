import type { JudgeLeftoversRequest, JudgeLeftoversResponse } from "@swarmkit/proto/types";
import { judgeLeftovers } from "../../../core/dispatcher/leftovers.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { StoreClient } from "../store/store-client.ts";

/** Tells nodes what to do with containers on their hosts that belong to other nodes' tasks. */
export class LeftoversApi {
  readonly #store: StoreClient;

  constructor(store: StoreClient) {
    this.#store = store;
  }

  async judge(request: JudgeLeftoversRequest): Promise<Outcome<JudgeLeftoversResponse>> {
    // A partitioned leader must not decide for the swarm.
    const fresh = await this.#store.readFresh();
    return fresh.ok ? judgeLeftovers(request, fresh.value) : fresh;
  }
}
