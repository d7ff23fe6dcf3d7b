// Runs the executable that makes a cloud route the floating IP to this host.
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { VrrpInstance } from "../../../core/floating-ip/keepalived-config.ts";
import { systemClock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { signalGroup } from "../../base/signal-group.ts";

const runMsMax = 30_000;
const retryMs = 5000;

export class Takeover {
  /** Outlasts the loss of the address, which would otherwise keep returning to this node. */
  failure = "";
  readonly #program: string;
  /** An earlier swarmd may have exited during a run, so the first is due at once. */
  #dueAt = 0;
  #running: AbortController | undefined;

  constructor(program: string) {
    this.#program = program;
  }

  /** Call this regularly while the node holds the address. */
  hold(instance: VrrpInstance, isNewlyElected: boolean): void {
    if (isNewlyElected) this.#dueAt = 0;
    if (!this.#running && systemClock.now() >= this.#dueAt) void this.#run(instance);
  }

  /** A late run would take the address away from the next holder. */
  cancel(): void {
    this.#running?.abort();
  }

  async #run({ address, device }: VrrpInstance): Promise<void> {
    this.#running = new AbortController();
    this.#dueAt = Infinity;
    const timeout = AbortSignal.timeout(runMsMax);
    const signal = AbortSignal.any([this.#running.signal, timeout]);
    let pid: number | undefined;
    try {
      // The output may contain credentials, so it goes to swarmd's log and not to the managers.
      const child = spawn(this.#program, [address, device], {
        detached: true,
        env: { PATH: process.env["PATH"] },
        stdio: ["ignore", "ignore", "inherit"],
      });
      pid = child.pid;
      const [status, signalName] = await once(child, "exit", { signal });
      if (status !== 0) throw new Error(signalName ?? `exit status ${status}`);
      this.failure = "";
    } catch (error) {
      signalGroup(pid, "SIGKILL");
      this.#dueAt = systemClock.now() + retryMs;
      const why = timeout.aborted ? "timeout" : messageOf(error);
      if (!this.#running.signal.aborted)
        this.failure = `${this.#program} failed (${why}); restart swarmd once it is repaired`;
    }
    this.#running = undefined;
  }
}
