// Runs the executable that makes a cloud route the floating IP to this host.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { TakeoverSchedule } from "../../../core/floating-ip/election.ts";
import type { VrrpInstance } from "../../../core/floating-ip/keepalived-config.ts";
import { systemClock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { signalGroup } from "../../base/signal-group.ts";

const runMsMax = 30_000;

export class Takeover {
  schedule: TakeoverSchedule = new TakeoverSchedule();
  readonly #program: string;
  #running: AbortController | undefined;

  constructor(program: string) {
    this.#program = program;
  }

  /** A late run would take the address away from the next holder. */
  cancel(): void {
    this.#running?.abort();
    this.schedule.lose();
  }

  /** A failure for one address says nothing about the next. */
  reset(): void {
    this.schedule = new TakeoverSchedule();
    this.cancel();
  }

  async run({ address, device }: VrrpInstance): Promise<void> {
    if (this.#running) return;
    this.#running = new AbortController();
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
      this.schedule.end("", systemClock.now());
    } catch (error) {
      signalGroup(pid, "SIGKILL");
      const why = timeout.aborted ? "timeout" : messageOf(error);
      if (!this.#running.signal.aborted)
        this.schedule.end(`the last run of ${this.#program} failed (${why})`, systemClock.now());
    }
    this.#running = undefined;
  }
}
