import type { RebalanceRequest, RebalanceResponse } from "@swarmkit/proto/types";
import { rebalancedServicesMax } from "@swarmkit/spec/placement";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { findRebalanceObstacle, startRebalance } from "../scheduler/rebalance/rebalances.ts";
import type { WriteTransaction } from "../store/types.ts";
import { getById } from "./find-objects.ts";

export function rebalance(
  { serviceIds }: RebalanceRequest,
  tx: WriteTransaction,
): Outcome<RebalanceResponse> {
  if (serviceIds.length > rebalancedServicesMax) {
    return refuse(
      "invalid-argument",
      `a request can name at most ${rebalancedServicesMax} services`,
    );
  }
  const skipped: Record<string, string> = {};
  for (const id of serviceIds) {
    const found = getById(tx, "service", id);
    if (!found.ok) return found;
    const obstacle = findRebalanceObstacle(found.value, tx);
    if (obstacle === undefined) startRebalance(tx, found.value, false);
    else skipped[id] = obstacle;
  }
  return succeed({ skipped });
}
