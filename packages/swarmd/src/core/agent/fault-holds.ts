// Debounces a host's faults. A fault is reported at once, and for a hold after it has ended. The hold grows each time
// the fault recurs, so that a host that keeps failing does not keep attracting tasks.
import { backOffDelayMs } from "@swarmkit/spec";
import { type HostFault, type HostFaultKind, isDisabling } from "@swarmkit/spec/fitness";
import { earliest, type Millis } from "../lib/time.ts";

/** The first hold is short, because it delays tasks after every restart of the engine. */
export const faultHolds = { firstMs: 2000, maxMs: 60_000 } as const;
/** A fault that has been absent for this long starts with the first hold again. */
export const faultMemoryMs: Millis = 300_000;

/** Stands for a disabling fault after the first hold, so that the tasks that can run nowhere else need not wait. */
const unstable: HostFault = { kind: "unstable", detail: "" };

interface Episode {
  /** As first found, because each change of the detail would open a session. */
  readonly fault: HostFault;
  readonly recurrences: number;
  /** Infinite while the fault is present. */
  endedAt: Millis;
}

export class FaultHolds {
  readonly #episodes = new Map<HostFaultKind, Episode>();
  #deadline: Millis | undefined;

  /** Takes the faults that are present, and returns those to report. */
  update(present: readonly HostFault[], now: Millis): readonly HostFault[] {
    for (const fault of present) {
      const last = this.#episodes.get(fault.kind);
      if (last !== undefined && now < easesAt(last)) {
        last.endedAt = Infinity;
        continue;
      }
      const recurrences = last && now < clearsAt(last) + faultMemoryMs ? last.recurrences + 1 : 0;
      this.#episodes.set(fault.kind, { fault, recurrences, endedAt: Infinity });
    }
    for (const [kind, episode] of this.#episodes) {
      if (!present.some((fault) => fault.kind === kind))
        episode.endedAt = Math.min(episode.endedAt, now);
    }
    const held = [...this.#episodes.values()].filter((episode) => now < clearsAt(episode));
    const changes = held.flatMap((episode) => [easesAt(episode), clearsAt(episode)]);
    this.#deadline = earliest(changes.filter((at) => at > now && Number.isFinite(at)));
    return [...new Set(held.map((episode) => (now < easesAt(episode) ? episode.fault : unstable)))];
  }

  /** When `update` is due, because a hold ends. */
  nextDeadline(): Millis | undefined {
    return this.#deadline;
  }
}

function clearsAt({ endedAt, recurrences }: Episode): Millis {
  return endedAt + backOffDelayMs(faultHolds, 2 * recurrences);
}

function easesAt(episode: Episode): Millis {
  return isDisabling(episode.fault) ? episode.endedAt + faultHolds.firstMs : clearsAt(episode);
}
