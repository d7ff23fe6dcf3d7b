// Divides a service's requests among its healthy tasks.
import type { GatewayCanary } from "@swarmkit/proto/types";

export interface Backend {
  readonly address: string;
  readonly port: number;
  /** Relative to the service's other backends. Undefined if all are equal. */
  readonly weight?: number;
}

/** The canaries' share does not apply while either version has no healthy task, because requests would fail. */
export function weighBackends(
  tasks: readonly (Backend & { readonly taskId: string })[],
  canary: GatewayCanary | undefined,
): readonly Backend[] {
  const canaryIds = new Set(canary?.taskIds);
  const count = tasks.filter(({ taskId }) => canaryIds.has(taskId)).length;
  const sorted = tasks.toSorted((left, right) => (left.address < right.address ? -1 : 1));
  if (canary === undefined || count === 0 || count === tasks.length)
    return sorted.map(({ address, port }) => ({ address, port }));
  const percent = Math.min(100, canary.percent);
  return sorted
    .map(({ address, port, taskId }) => ({
      address,
      port,
      weight: canaryIds.has(taskId) ? percent * (tasks.length - count) : (100 - percent) * count,
    }))
    .filter(({ weight }) => weight > 0);
}
