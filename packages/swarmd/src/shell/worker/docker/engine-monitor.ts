// Tracks whether the engine is stopped or hung.
import type { EngineCondition } from "../../../core/agent/unreported-exit.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { untilBeat } from "../../base/beat.ts";
import type { Clock } from "../../base/clock.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { pause, settlesWithin, waitAtMost } from "../../base/pause.ts";
import type { Engine } from "./engine.ts";
import type { DockerInfo } from "./engine-info.ts";
import { holdConnection, probeEngine } from "./engine-probe.ts";

/** An engine that has just hung reports no exit, so tasks also check their processes between probes. */
const processCheckMs: Millis = 1500;
/** With `hungMs.made`, this bounds the time until a hang is noticed, so probes do not slow down at rest. */
const checksPerProbe = 3;
export const engineTickMs: Millis = 500;
/** With socket activation, a stopped engine's socket still accepts connections. */
const stoppedMs: Millis = 1500;
/** A single request can be stuck although the engine has recovered. */
const probeMsMax: Millis = 60_000;
/** How long a probe may take before the engine counts as hung, by the state of the contact with it. */
const hungMs = {
  /** A node that restarts must register before the managers consider it down. */
  none: 4000,
  made: 10_000,
  /** An engine that is starting accepts connections long before it answers, and must not be restarted again. */
  lost: probeMsMax,
} as const;

type EngineFault = "engine-stopped" | "engine-hung";

export class EngineMonitor {
  fault: EngineFault | undefined;
  /** When `fault` last changed. */
  changedAt: Millis = -Infinity;
  /** When the engine was last found stopped. */
  stoppedAt: Millis = -Infinity;
  /** The engine's last description of itself. */
  info: DockerInfo | undefined;
  readonly #engine: Engine;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  #listener: (() => void) | undefined;
  readonly #tasks = new Set<() => void>();
  #doubt = Promise.withResolvers<void>();
  #contact: keyof typeof hungMs = "none";
  #isSlow = false;
  #isHolding = false;
  #confirming: Promise<unknown> | undefined;

  constructor(engine: Engine, clock: Clock, signal: AbortSignal) {
    this.#engine = engine;
    this.#clock = clock;
    this.#signal = signal;
  }

  get condition(): EngineCondition {
    if (this.fault !== undefined) return "faulty";
    return this.#isSlow ? "slow" : "responding";
  }

  /** Calls `listener` when `fault` changes. */
  async run(listener: () => void): Promise<void> {
    this.#listener = listener;
    while (!this.#signal.aborted) {
      this.#doubt = Promise.withResolvers();
      await this.#probe();
      const earliest = this.#clock.now() + engineTickMs;
      if (this.fault === undefined) await this.#checkProcesses();
      if (this.#clock.now() < earliest)
        await pause(this.#clock, earliest - this.#clock.now(), this.#signal);
    }
  }

  /** Returns when the next probe is due, which also checks the processes. */
  async #checkProcesses(): Promise<void> {
    void this.#watchForShutdown();
    for (let count = 0; count < checksPerProbe; count += 1) {
      if (count > 0) this.#wakeTasks();
      const waitMs = untilBeat(this.#clock, processCheckMs);
      await waitAtMost(this.#clock, waitMs, this.#doubt.promise, this.#signal);
    }
  }

  /** Probes soon. */
  suspect(sign: "container-died" | "disconnected"): void {
    if (sign === "disconnected") this.#contact = "lost";
    this.#doubt.resolve();
  }

  /** Precedes a request that a hung engine must not find when it continues. Throws a retryable error if it hangs. */
  async confirmResponding(signal: AbortSignal): Promise<void> {
    if (this.#listener === undefined) return;
    this.#confirming ??= this.#engine
      .unlessHung((own) => this.#ask(own))
      .finally(() => {
        this.#confirming = undefined;
      });
    await orAborted(this.#confirming, signal);
  }

  /** Notices a shutdown that has just begun. */
  async checkStopped(): Promise<void> {
    if (this.#listener === undefined) return;
    const timeout = AbortSignal.timeout(stoppedMs);
    const isUp = await this.#ask(timeout).catch(() => undefined);
    if (isUp === false && !timeout.aborted) this.#set("engine-stopped");
  }

  /**
   * Calls `check` at each process check, and every `engineTickMs` unless the engine is responding, until the returned
   * function is called. All tasks share this timer.
   */
  onTick(check: () => void): () => void {
    this.#tasks.add(check);
    return () => this.#tasks.delete(check);
  }

  async #watchForShutdown(): Promise<void> {
    if (this.#isHolding || this.#signal.aborted) return;
    this.#isHolding = true;
    if (await holdConnection(this.#engine.socketPath, this.#signal)) this.suspect("disconnected");
    this.#isHolding = false;
  }

  #ask(signal: AbortSignal): Promise<boolean> {
    return probeEngine(this.#engine.socketPath, this.info?.Containerd?.Address, signal);
  }

  async #probe(): Promise<void> {
    const request = new AbortController();
    const answer = this.#ask(request.signal).catch(() => undefined);
    for (let ms = engineTickMs; ms <= probeMsMax && !this.#signal.aborted; ms += engineTickMs) {
      this.#isSlow = !(await settlesWithin(this.#clock, engineTickMs, answer, this.#signal));
      if (!this.#isSlow) return this.#conclude(await answer);
      const isHung = ms >= hungMs[this.#contact];
      const isStopped = this.#contact === "lost" && ms >= stoppedMs;
      this.#set(
        isHung ? "engine-hung" : (this.fault ?? (isStopped ? "engine-stopped" : undefined)),
      );
    }
    request.abort();
  }

  /** A probe that could not be sent says nothing about the engine. */
  #conclude(isUp: boolean | undefined): void {
    if (isUp === undefined) this.#wakeTasks();
    else this.#set(isUp ? undefined : "engine-stopped");
  }

  #wakeTasks(): void {
    for (const check of this.#tasks) check();
  }

  #set(fault: EngineFault | undefined): void {
    if (fault === undefined && !this.#isSlow) this.#contact = "made";
    if (fault === "engine-stopped") this.stoppedAt = this.#clock.now();
    this.#engine.setHung(fault !== undefined && this.#isSlow);
    if (fault !== this.fault) {
      this.fault = fault;
      this.changedAt = this.#clock.now();
      this.#listener?.();
    }
    this.#wakeTasks();
  }
}
