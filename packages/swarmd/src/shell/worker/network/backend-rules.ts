// Writes the nftables rules that choose backends, one transaction at a time. Each transaction reads the desired state when
// its turn comes, so that a slow round cannot restore a backend that was withdrawn meanwhile.
import { changeRules } from "./kernel-tools.ts";

type ToScript<State> = (before: State | undefined, after: State) => string;

interface RuleSource<State> {
  readonly namespace: string;
  readonly read: () => State;
}

export class BackendRules<State> {
  readonly #toScript: ToScript<State>;
  #applied: { readonly source: RuleSource<State>; readonly state: State } | undefined;
  #queue: Promise<void> = Promise.resolve();

  constructor(toScript: ToScript<State>) {
    this.#toScript = toScript;
  }

  /** `otherRules` become part of the same transaction. */
  apply(source: RuleSource<State>, mode: "recreate" | "update", otherRules = ""): Promise<void> {
    const done = this.#queue.then(() => {
      if (mode === "recreate") this.#applied = undefined;
      return this.#write(source, otherRules);
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  /** Reads the last source again. A failed transaction changes nothing, and the next round makes up for it. */
  refresh(): Promise<void> {
    this.#queue = this.#queue
      .then(() => this.#applied && this.#write(this.#applied.source, ""))
      .catch(() => undefined);
    return this.#queue;
  }

  async #write(source: RuleSource<State>, otherRules: string): Promise<void> {
    const state = source.read();
    await changeRules(this.#toScript(this.#applied?.state, state) + otherRules, source);
    this.#applied = { source, state };
  }
}
