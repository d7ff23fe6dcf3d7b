// Watches which hosts have the floating IP according to their kernels, not to the swarm.
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { findHolderErrors, type HolderChange } from "./holders.ts";
import type { Lab } from "./lab.ts";
import { floatingIp, requestKinds } from "./requests.ts";
import type { Traffic } from "./traffic.ts";

const intervalMs = 100;

export class FloatingIp {
  holders: readonly string[];
  readonly #lab: Lab;
  readonly #traffic: Traffic;
  readonly #changes: HolderChange[] = [];
  #sampledMs = Date.now();
  #hasCause = false;

  constructor(lab: Lab, traffic: Traffic, cleanUp: (step: () => unknown) => void) {
    this.#lab = lab;
    this.#traffic = traffic;
    this.holders = this.#listHolders();
    const timer = setInterval(() => this.#sample(), intervalMs);
    cleanUp(() => clearInterval(timer));
  }

  /** Lets the address move until the next check. */
  allowMoves(): void {
    this.#hasCause = true;
  }

  check(): void {
    this.#hasCause = false;
    const errors = [...findHolderErrors(this.#changes.splice(0), Date.now())];
    if (this.holders.length !== 1) errors.push(`${this.holders.length} hosts hold the floating IP`);
    if (errors.length > 0) throw new Error(errors.join("\n"));
  }

  #sample(): void {
    const afterMs = this.#sampledMs;
    this.#sampledMs = Date.now();
    const hosts = this.#listHolders();
    if (hosts.join() === this.holders.join()) return;
    const atMs = Date.now();
    this.holders = hosts;
    this.#changes.push({ hosts, afterMs, atMs, hasCause: this.#hasCause });
    this.#traffic.allow({
      reason: "in flight when the floating IP moved",
      kinds: requestKinds,
      address: floatingIp,
      startMs: afterMs,
      endMs: atMs,
    });
    appendFileSync(
      join(this.#lab.output, "holders.log"),
      `${new Date(atMs).toISOString()} ${hosts.join(" ")}\n`,
    );
  }

  #listHolders(): readonly string[] {
    return this.#lab.hosts
      .filter(({ engine }) =>
        readIfThere(`/proc/${engine.pid}/net/fib_trie`).includes(` ${floatingIp}\n`),
      )
      .map(({ name }) => name);
  }
}
