import type { Network, Task } from "@swarmkit/proto/types";
import type { Batch } from "./types.ts";

/** What the scheduler needs of the allocator. */
export interface NodeAddresses {
  isAttached(nodeId: string, networkId: string): boolean;
  isFull(network: Network): boolean;
  /** Gives the node of a newly assigned task its addresses at once, so that the next decision sees what is left. */
  attach(task: Task, store: Batch): void;
  /** True once after an address has become free on a network that `isFull` found full. */
  takeFreed(): boolean;
}
