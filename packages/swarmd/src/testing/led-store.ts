import { succeed } from "../core/lib/outcome.ts";
import { ReplicatedStore } from "../core/replica/replicated-store.ts";
import type { WriteTransaction } from "../core/store/types.ts";
import { replicaCodec } from "../shell/manager/raft/replica-codec.ts";
import { testEpoch } from "./builders.ts";
import { ManualLog } from "./manual-log.ts";

/** Creates a leader's store on a manually committed log, and commits the writes of `fill`. */
export function createLedStore(fill: (transaction: WriteTransaction) => void): {
  readonly log: ManualLog;
  readonly store: ReplicatedStore;
} {
  const log = new ManualLog();
  const store = new ReplicatedStore({ codec: replicaCodec, firstRequestId: 0n });
  store.attach(log);
  const write = (transaction: WriteTransaction) => succeed(fill(transaction));
  store.write(testEpoch, write, () => undefined);
  log.commitAll(store);
  return { log, store };
}
