// What a node finds out about its engine, and how late. Stands in for the probes behind shell/worker/agent/host-monitor.ts.
import {
  type HostFault,
  type HostFaultKind,
  isEngineFault,
} from "../../../packages/spec/src/fitness/index.ts";
import { FaultHolds } from "../../../packages/swarmd/src/core/agent/fault-holds.ts";
import type { EngineCondition } from "../../../packages/swarmd/src/core/agent/unreported-exit.ts";
import { isEqual } from "../../../packages/swarmd/src/core/lib/equal.ts";
import type { SimExecutor } from "./executor.ts";
import type { Timers } from "./timers.ts";

export const engineTickMs = 500;
/** The interval between probes plus the timeout of one. */
const hungMs = 15_000;
const selfTestIntervalMs = 10_000;

export class SimHostMonitor {
  /** The debounced faults. */
  faults: readonly HostFault[] = [];
  engine: EngineCondition = "responding";
  readonly #executor: SimExecutor;
  readonly #timers: Timers;
  readonly #changed: () => void;
  #holds = new FaultHolds();
  #hungSince: number | undefined;
  /** Set while the last self-test has failed. */
  #selfTestAt: number | undefined;

  constructor(executor: SimExecutor, timers: Timers, changed: () => void) {
    this.#executor = executor;
    this.#timers = timers;
    this.#changed = changed;
  }

  /** Called when the agent's process exits. */
  clear(): void {
    this.faults = [];
    this.#holds = new FaultHolds();
    this.#hungSince = undefined;
    this.#selfTestAt = undefined;
  }

  /** Returns whether the host is to blame for a start that has just failed. */
  startFailed(): boolean {
    this.#selfTestAt ??= this.#timers.now();
    this.probe();
    return this.faults.length > 0;
  }

  /** To save steps, the "probe" timer runs only while something is wrong. */
  probeSoon(): void {
    this.#timers.arm("probe", this.#timers.now() + engineTickMs);
  }

  probe(): void {
    const now = this.#timers.now();
    const { isAnswering } = this.#executor;
    const kind = this.#findFault(now);
    const present = kind === undefined ? [] : [{ kind, detail: "" }];
    if (isAnswering) this.engine = "responding";
    else this.engine = present.some(isEngineFault) ? "faulty" : "slow";
    const before = this.faults;
    this.faults = this.#holds.update(present, now);
    if (!isAnswering || present.length > 0) this.probeSoon();
    else this.#timers.arm("probe", this.#holds.nextDeadline());
    if (!isEqual(before, this.faults)) this.#changed();
  }

  #findFault(now: number): HostFaultKind | undefined {
    const { engine } = this.#executor;
    this.#hungSince = engine === "hung" ? (this.#hungSince ?? now) : undefined;
    if (now >= (this.#selfTestAt ?? Infinity))
      this.#selfTestAt = engine === "cannot start" ? now + selfTestIntervalMs : undefined;
    if (engine === "stopped") return "engine-stopped";
    if (now - (this.#hungSince ?? now) >= hungMs) return "engine-hung";
    return this.#selfTestAt === undefined ? undefined : "starts-failing";
  }
}
