// Measures the packet loss on a few paths. One answer in a round satisfies `Reachability`, although a connection suffers
// from every lost packet.

/** A node that loses packets on all of these paths is at fault itself. */
export const meteredPathsMax = 3;
/** Only many probes tell a loss of 20% from one of 4% within seconds. They are sent only while packets are being lost. */
const burstProbes = 10;
const windowRounds = 30;
/** Of round trips. A verdict stays until the loss is below the lower limit. */
const lossLimits = { high: 0.13, low: 0.07 } as const;
/** One loss is common. A second one within the window starts a measurement. */
const suspectMissesMin = 2;

interface Round {
  sent: number;
  heard: number;
}

interface Meter {
  current: Round;
  readonly rounds: Round[];
  isLossy: boolean;
}

export class LossMeter {
  #meters = new Map<string, Meter>();
  #burstRoundsLeft = 0;
  /** The ages, in rounds, of the latest losses outside a measurement. */
  #missAges: readonly number[] = [];

  get isMeasuring(): boolean {
    return this.#burstRoundsLeft > 0;
  }

  /** Whether this node is the common end of the lossy paths. */
  get isOwnLoss(): boolean {
    return this.#meters.size >= 2 && this.#meters.values().every((it) => it.isLossy);
  }

  get lossyIds(): readonly string[] {
    return [...this.#meters].flatMap(([id, { isLossy }]) => (isLossy ? id : []));
  }

  noteSent(pathId: string): void {
    const meter = this.#meters.get(pathId);
    if (meter) meter.current.sent += 1;
  }

  hear(pathId: string): void {
    const meter = this.#meters.get(pathId);
    if (meter) meter.current.heard += 1;
  }

  /** Ends a round. Returns how many further probes each of these paths, none of which is silent, gets in the next. */
  nextRound(pathIds: readonly string[]): number {
    const before = this.#meters;
    this.#meters = new Map(pathIds.map((id) => [id, before.get(id) ?? createMeter()]));
    const meters = [...this.#meters.values()];
    const misses = meters.filter(({ current }) => current.heard < current.sent).map(() => 0);
    if (this.isMeasuring) for (const meter of meters) judge(meter);
    for (const meter of meters) meter.current = { sent: 0, heard: 0 };
    const ages = this.#missAges.map((age) => age + 1).filter((age) => age < windowRounds);
    this.#missAges = this.isMeasuring ? [] : [...ages, ...misses];
    this.#burstRoundsLeft -= Number(this.isMeasuring);
    if (this.#missAges.length >= suspectMissesMin) {
      for (const meter of meters) meter.rounds.length = 0;
      this.#burstRoundsLeft = windowRounds;
    }
    if (meters.some((it) => it.isLossy || (it.rounds.length > 0 && lossOf(it) >= lossLimits.low)))
      this.#burstRoundsLeft = Math.max(this.#burstRoundsLeft, 1);
    return this.isMeasuring ? burstProbes : 0;
  }
}

function createMeter(): Meter {
  return { current: { sent: 0, heard: 0 }, rounds: [], isLossy: false };
}

/** A round without any answer is an outage or a stall, and not a loss. */
function judge(meter: Meter): void {
  const { current, rounds } = meter;
  if (current.sent === 0 || current.heard === 0) return;
  rounds.push({ sent: current.sent, heard: Math.min(current.heard, current.sent) });
  if (rounds.length > windowRounds) rounds.shift();
  if (rounds.length === windowRounds)
    meter.isLossy = lossOf(meter) >= lossLimits[meter.isLossy ? "low" : "high"];
}

function lossOf({ rounds }: Meter): number {
  const total = (key: keyof Round): number => rounds.reduce((sum, it) => sum + it[key], 0);
  return 1 - total("heard") / total("sent");
}
