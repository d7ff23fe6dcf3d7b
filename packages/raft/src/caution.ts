// Election backoff. An overloaded member is indistinguishable from a dead one. Replacing a live leader costs an
// election, which adds load and can trigger further elections indefinitely. Each false suspicion therefore doubles the
// timeout, and a stable period halves it (Chandra, Toueg: Unreliable failure detectors for reliable distributed
// systems, §6.2.2).

/** Maximum backoff, as a multiple of the configured timeout. */
const factorMax = 4;

/** The backoff halves after this many ticks without a false suspicion. */
const calmTicks = 600;

/** Tracks a member's election backoff. */
export class Caution {
  /** Minimum factor, set by the host. */
  least = 1;
  private learnt = 1;
  private ticksSinceMistake = 0;
  /** The term whose leader timed out. Cleared if that leader turns out to be alive. */
  private givenUpTerm: number | undefined;

  /** Multiplier for the election timeout and the leader's quorum check interval. */
  get factor(): number {
    return Math.max(this.learnt, this.least);
  }

  tick(): void {
    if (this.learnt === 1) return;
    this.ticksSinceMistake += 1;
    if (this.ticksSinceMistake < calmTicks) return;
    this.learnt /= 2;
    this.ticksSinceMistake = 0;
  }

  /** Records that the leader of `term` timed out. */
  gaveUp(term: number): void {
    this.givenUpTerm = term;
  }

  /** Records a message from the leader of an older term, which shows that it is still alive. */
  heardOldLeader(term: number): void {
    if (term !== this.givenUpTerm) return;
    this.givenUpTerm = undefined;
    this.mistook();
  }

  /** Records that a live leader was falsely suspected, by this member or by others. */
  mistook(): void {
    this.learnt = Math.min(this.learnt * 2, factorMax);
    this.ticksSinceMistake = 0;
  }
}
