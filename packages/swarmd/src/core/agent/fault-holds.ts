// Debounces a host's faults. A fault is reported at once, and for a hold after it has ended. The hold grows each time
// the fault recurs, so that a host that keeps failing does not keep attracting tasks.
import { backOffDelayMs } from "@swarmkit/spec";
import type { HostFault, HostFaultKind } from "@swarmkit/spec/fitness";
import { earliest, type Millis } from "../lib/time.ts";

/** The first hold is short, because it delays tasks after every restart of the engine. The longest is well below a task's wait for its data. */
export const faultHolds = { firstMs: 2000, maxMs: 60_000 } as const;
/** A fault that has been absent for this long starts with the first hold again. */
export const faultMemoryMs: Millis = 300_000;

interface Episode {
  /** As first found, because each change of the detail would open a session. */
  readonly fault: HostFault;
  readonly recurrences: number;
  /** Infinite while the fault is present. */
  clearsAt: Millis;
}

export class FaultHolds {
  readonly #episodes = new Map<HostFaultKind, Episode>();
  #reported: readonly Episode[] = [];

  /** Takes the faults that are present, and returns those to report. */
  update(present: readonly HostFault[], now: Millis): readonly HostFault[] {
    for (const fault of present) {
      const last = this.#episodes.get(fault.kind);
      if (last !== undefined && now < last.clearsAt) {
        last.clearsAt = Infinity;
        continue;
      }
      const recurrences = last && now < last.clearsAt + faultMemoryMs ? last.recurrences + 1 : 0;
      this.#episodes.set(fault.kind, { fault, recurrences, clearsAt: Infinity });
    }
    for (const [kind, episode] of this.#episodes) {
      if (episode.clearsAt === Infinity && !present.some((fault) => fault.kind === kind))
        episode.clearsAt = now + backOffDelayMs(faultHolds, 2 * episode.recurrences);
    }
    this.#reported = [...this.#episodes.values()].filter(({ clearsAt }) => now < clearsAt);
    return this.#reported.map(({ fault }) => fault);
  }

  /** When `update` is due, because a hold ends. */
  nextDeadline(): Millis | undefined {
    return earliest(this.#reported.map(({ clearsAt }) => clearsAt).filter(Number.isFinite));
  }
}
