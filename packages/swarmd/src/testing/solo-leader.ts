// A leader without followers, for testing the shell's leader services without a Raft group.
import { succeed } from "../core/lib/outcome.ts";
import { ReplicatedStore } from "../core/replica/replicated-store.ts";
import type { Commit, ReadView, WriteTransaction } from "../core/store/types.ts";
import type { Clock } from "../shell/base/clock.ts";
import { unwrap } from "../shell/base/refusal-error.ts";
import { replicaCodec } from "../shell/manager/raft/replica-codec.ts";
import { StoreClient } from "../shell/manager/store/store-client.ts";
import { ManualLog } from "./manual-log.ts";

/** Commits each proposal as soon as its proposer yields. */
export class SoloLeader extends ManualLog {
  readonly store: StoreClient;
  readonly #replica = new ReplicatedStore({ codec: replicaCodec, firstRequestId: 0n });

  constructor(clock: Clock) {
    super();
    this.#replica.attach(this);
    this.store = new StoreClient(this.#replica, clock);
  }

  override propose(data: Uint8Array): ReturnType<ManualLog["propose"]> {
    queueMicrotask(() => this.commitAll(this.#replica));
    return super.propose(data);
  }

  subscribe(service: { handle(commit: Commit): void }): void {
    this.#replica.onCommit((commit) => service.handle(commit));
  }

  async change(change: (transaction: WriteTransaction) => unknown): Promise<void> {
    unwrap(await this.store.write((transaction) => succeed(change(transaction))));
  }

  /** Resolves when the committed state meets the condition. */
  async until(condition: (view: ReadView) => unknown): Promise<void> {
    while (!condition(this.store.view())) {
      const { promise, resolve } = Promise.withResolvers<Commit>();
      const unsubscribe = this.#replica.onCommit(resolve);
      await promise.finally(unsubscribe);
    }
  }
}
