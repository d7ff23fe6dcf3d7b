/** With so many nodes, or so many tasks, the longest silence of a busy leader is about half of what it is usually allowed. */
const nodesPerFactor = 1500;
const tasksPerFactor = 30_000;
const factorMax = 4;

export interface SwarmSize {
  readonly nodes: number;
  readonly tasks: number;
}

/**
 * How many times as long as usual a leader may be silent. When all nodes speak at once it takes a manager longer to come to its
 * timers, and with every task a collection of its heap takes longer. One that has really ended is noticed by its connections.
 */
export function findLeaderPatience({ nodes, tasks }: SwarmSize): number {
  return Math.min(factorMax, Math.max(1, nodes / nodesPerFactor + tasks / tasksPerFactor));
}
