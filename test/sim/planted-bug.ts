// The definition of a deliberately planted bug, and helpers that several bugs share.
import type { MakeManager } from "./machine/cluster.ts";
import type { RunConfig } from "./run-config.ts";

export interface PlantedBug {
  /** What the managers or agents do wrong. */
  readonly title: string;
  /**
   * The invariants of which at least one must be reported as violated. "assertion" means a failed assertion in Raft.
   */
  readonly breaks: readonly string[];
  /** The bug must be found within this many seeds. */
  readonly seedsMax: number;
  /** The conditions under which the bug has an effect. */
  readonly config: Partial<RunConfig>;
  readonly makeManager?: MakeManager;
  /** Makes the bug more likely to trigger, and returns an undo function. Also applied to the runs without the bug. */
  readonly surround?: () => () => void;
  /** Patches a prototype where subclassing cannot reach, and returns an undo function. */
  readonly spoil?: () => () => void;
}

export const noFaults = { faults: {}, badMoments: {}, lossShare: 0, doubleShare: 0, lateShare: 0 };

/** Many services on few nodes, with no faults. */
export const crowded: Partial<RunConfig> = {
  ...noFaults,
  agentsCount: 2,
  hasServices: true,
  hasStateful: false,
  hasReleases: false,
  hasPlacements: false,
};

/** Replaces a method or getter on a prototype, and returns an undo function. */
export function replace<T extends object>(
  prototype: T,
  name: keyof T,
  by: PropertyDescriptor,
): () => void {
  const before = Object.getOwnPropertyDescriptor(prototype, name) as PropertyDescriptor;
  Object.defineProperty(prototype, name, { ...before, ...by });
  return () => Object.defineProperty(prototype, name, before);
}
