// Measures the leader's heartbeat interval on a follower. A leader running another implementation may use an interval
// ten times as long as this member's, and must not time out between heartbeats.

/** Number of recent heartbeat intervals to keep. */
const gapsMax = 4;

/** Number of missed heartbeats after which the leader times out. */
const missedBeatsMax = 10;

/** Number of missed heartbeats that confirm a report that the leader's process has exited. */
const missedBeatsOfDead = 2;

/** Tracks the heartbeat interval of the current leader. */
export class LeaderBeat {
  private gaps: number[] = [];
  private ticksSinceBeat: number | undefined;
  /** Whether the leader's process was reported to have exited since its last heartbeat. */
  isSaidDead = false;

  /** Discards the measurements when the leader changes. */
  reset(): void {
    this.gaps = [];
    this.ticksSinceBeat = undefined;
    this.isSaidDead = false;
  }

  tick(): void {
    if (this.ticksSinceBeat !== undefined) this.ticksSinceBeat += 1;
  }

  heard(): void {
    if (this.ticksSinceBeat !== undefined) {
      this.gaps = [...this.gaps.slice(1 - gapsMax), this.ticksSinceBeat];
    }
    this.ticksSinceBeat = 0;
    this.isSaidDead = false;
  }

  /**
   * Returns the number of ticks that a live leader may be silent. Uses the shortest recent interval, because a delayed
   * heartbeat does not reflect the leader's setting.
   */
  patienceTicks(electionTicks: number, heartbeatTicks: number): number {
    const pace = this.gaps.length === 0 ? 0 : Math.min(...this.gaps);
    if (this.isSaidDead) return Math.max(heartbeatTicks, pace) * missedBeatsOfDead;
    return Math.max(electionTicks, pace * missedBeatsMax);
  }
}
