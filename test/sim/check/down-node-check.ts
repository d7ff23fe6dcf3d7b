// Checks that only workers that have stayed down for the whole period are removed. The simulated operator removes none.

import { fromTimestamp } from "../../../packages/swarmd/src/core/lib/time.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";
import { machineOf } from "./group-check.ts";

export const downNodeMs = 2 * 60_000;

export class DownNodeCheck {
  readonly removed: Set<string> = new Set();
  /** The earliest timestamp of each node's current outage. A later leader's clock may be behind. */
  readonly #downSince = new Map<string, number>();

  take({ events }: Commit): void {
    for (const { kind, object, table } of events) {
      if (table !== "node" || machineOf(object) !== "") continue;
      const { id, meta, status } = object;
      const sinceMs = this.#downSince.get(id) ?? Infinity;
      if (kind === "remove") {
        const cluster = events.findLast((event) => event.table === "cluster")?.object;
        const fail = (what: string): never => {
          throw new Violation("down nodes", `${id} was removed ${what}`);
        };
        if (sinceMs === Infinity) fail("although it is not down");
        if (object.role !== "WORKER") fail("although it is a manager");
        if (cluster?.blacklistedCertificates[id] === undefined) fail("but not blacklisted");
        const downMs = toMs(cluster?.meta.updatedAt) - sinceMs;
        // Timestamps are rounded.
        if (downMs < downNodeMs - 1) fail(`after only ${downMs} ms`);
        this.removed.add(id);
      } else if (status.state === "DOWN")
        this.#downSince.set(id, Math.min(sinceMs, toMs(meta.updatedAt)));
      else this.#downSince.delete(id);
    }
  }
}

function toMs(timestamp: Parameters<typeof fromTimestamp>[0] | undefined): number {
  return timestamp === undefined ? 0 : fromTimestamp(timestamp);
}
