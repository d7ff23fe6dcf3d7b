/** At this number of nodes or tasks, a busy leader's longest pause is about half the normal election timeout. */
const nodesPerFactor = 1500;
const tasksPerFactor = 30_000;
const factorMax = 4;

export interface SwarmSize {
  readonly nodes: number;
  readonly tasks: number;
}

/**
 * Returns the factor by which to extend the election timeout. With many nodes, a manager's timers are delayed when all
 * agents send at once, and with many tasks, garbage collection takes longer. A leader that has actually exited is still
 * detected promptly, through its closed connections.
 */
export function electionTimeoutFactor({ nodes, tasks }: SwarmSize): number {
  return Math.min(factorMax, Math.max(1, nodes / nodesPerFactor + tasks / tasksPerFactor));
}

/**
 * Returns the number of ticks after which an unfinished save stalls a replica: 5 s by default, which exceeds the longest
 * election timeout. Nothing can replace a sole voter, so it waits twice as long. That is still before the heartbeat
 * deadline of a node whose registration waits for the save.
 */
export function stallTicks(electionTicks: number, voterCount: number): number {
  return electionTicks * (factorMax + 1) * (voterCount === 1 ? 2 : 1);
}
