import { formatReason, joinReasons, type ReasonCode } from "@swarmkit/spec/placement";
import type { NodeInfo } from "./node-info.ts";

/** One requirement that a node must meet to run a task. */
export interface Filter {
  /** True if placing more tasks of the group cannot change the result for a node. */
  readonly isStatic: boolean;
  passes(node: NodeInfo): boolean;
  readonly reason: ReasonCode;
  /** Returns the networks that the reason names. */
  networks?(): readonly string[];
  /** Briefly describes why a specific node failed, if the reason is not specific enough. */
  diagnose?(node: NodeInfo): string;
}

/** The reason why a node was rejected. */
export interface Verdict {
  /** The index of the first filter that the node failed. */
  readonly position: number;
  /** Empty if the filter's explanation is sufficient. */
  readonly diagnosis: string;
}

/** Returns the verdict of the first filter that the node fails, or undefined if it passes all of them. */
export function judge(filters: readonly Filter[], node: NodeInfo): Verdict | undefined {
  const position = filters.findIndex((filter) => !filter.passes(node));
  return position < 0 ? undefined : toVerdict(filters, position, node);
}

export function toVerdict(filters: readonly Filter[], position: number, node: NodeInfo): Verdict {
  return { position, diagnosis: filters[position]?.diagnose?.(node) ?? "" };
}

/** Joins the reasons, ordered by the number of nodes that each rejected and then by filter order. */
export function explainFailures(filters: readonly Filter[], verdicts: Iterable<Verdict>): string {
  const byPosition = filters.map(() => new Map<string, number>());
  for (const { position, diagnosis } of verdicts) {
    const counts = byPosition[position];
    counts?.set(diagnosis, (counts.get(diagnosis) ?? 0) + 1);
  }
  const texts = filters
    .map((filter, position) => {
      const diagnoses = [...(byPosition[position] ?? [])].sort(byCount);
      return { filter, diagnoses, count: diagnoses.reduce((sum, [, count]) => sum + count, 0) };
    })
    .filter(({ count }) => count > 0)
    .sort((left, right) => right.count - left.count)
    .map(({ filter, diagnoses, count }) =>
      formatReason({
        code: filter.reason,
        nodeCount: count,
        networks: filter.networks?.() ?? [],
        details: diagnoses.filter(([words]) => words !== ""),
      }),
    );
  return joinReasons(texts);
}

function byCount(
  [left, leftCount]: [string, number],
  [right, rightCount]: [string, number],
): number {
  return rightCount - leftCount || (left < right ? -1 : 1);
}
