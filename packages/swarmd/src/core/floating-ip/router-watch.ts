// Judges whether this host reaches its default router, which stands for the clients. Between two hosts alone, a deaf one
// and a mute one look the same.

/** `unknown` is no evidence: many routers never answer, and a change is not seen by all hosts at once. */
export type RouterState = "reached" | "lost" | "unknown";

/** In rounds of the election, so that a stall of swarmd is not mistaken for silence. */
const rounds = { probe: 5, doubt: 12, lost: 20, steady: 15, unanswered: 50 } as const;
/** A router that answers late limits its answers, and may leave one host without any for a while. */
const distrust = { silentRounds: 9, rounds: 3000 } as const;

export class RouterWatch {
  #hasAnswered = false;
  #silentRounds = 0;
  #steadyRounds = 0;
  #distrustRounds = 0;

  get state(): RouterState {
    if (this.#distrustRounds > 0) return "unknown";
    if (this.#hasAnswered && this.#silentRounds >= rounds.lost) return "lost";
    return this.#steadyRounds >= rounds.steady ? "reached" : "unknown";
  }

  hear(): void {
    if (this.#hasAnswered && this.#silentRounds >= distrust.silentRounds)
      this.#distrustRounds = distrust.rounds;
    this.#hasAnswered = true;
    this.#silentRounds = 0;
  }

  /** Returns true if a probe is due. A miss is followed up in every round, because routers limit their answers. */
  nextRound(): boolean {
    this.#silentRounds += 1;
    this.#distrustRounds = Math.max(0, this.#distrustRounds - 1);
    const silent = this.#silentRounds;
    this.#steadyRounds = this.#hasAnswered && silent < rounds.doubt ? this.#steadyRounds + 1 : 0;
    if (!this.#hasAnswered && silent > rounds.lost) return silent % rounds.unanswered === 0;
    return silent > rounds.lost ? silent % rounds.probe === 0 : silent >= rounds.probe;
  }
}
