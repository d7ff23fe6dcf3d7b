import type { Network, Task } from "@swarmkit/proto/types";
import type { Batch } from "./types.ts";

/** The allocator operations that the scheduler needs. */
export interface NodeAddresses {
  isAttached(nodeId: string, networkId: string): boolean;
  isFull(network: Network): boolean;
  /** Immediately allocates addresses for a newly assigned task's node, so that the next decision sees what remains. */
  attach(task: Task, store: Batch): void;
  /** Returns true, once, after an address is released on a network that `isFull` reported as full. */
  takeFreed(): boolean;
}
