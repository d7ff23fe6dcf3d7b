// Makes the leader's calls to storage plugins for cluster volumes.
import { LeaderVolumes } from "../../../core/csi/leader-volumes.ts";
import type { VolumeCall } from "../../../core/csi/volume-manager.ts";
import type { JobResult } from "../../../core/csi/volume-results.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { StoreClient } from "../store/store-client.ts";

export interface VolumeServiceOptions {
  readonly store: StoreClient;
  readonly clock: Clock;
  readonly log: Logger;
  /** Calls the volume's plugin. Rejects if the call fails. */
  readonly callPlugin: (call: VolumeCall, signal: AbortSignal) => Promise<JobResult>;
}

export class VolumeService {
  readonly #options: VolumeServiceOptions;
  readonly #timer: DeadlineTimer;
  readonly #volumes: LeaderVolumes;
  /** Aborts the calls of the current period of leadership. */
  #abort = new AbortController();

  constructor(options: VolumeServiceOptions) {
    this.#options = options;
    this.#volumes = new LeaderVolumes(options.store);
    this.#timer = new DeadlineTimer(options.clock, {
      nextDeadline: () => this.#volumes.nextDeadline(),
      tick: () => this.#make(this.#volumes.tick(this.#now())),
    });
  }

  /** Called when this manager becomes the leader. */
  start(): void {
    this.#abort = new AbortController();
    this.#make(this.#volumes.start(this.#now()));
  }

  handle(commit: Commit): void {
    this.#make(this.#volumes.handle(commit, this.#now()));
  }

  stop(): void {
    this.#timer.cancel();
    this.#volumes.stop();
    this.#abort.abort();
  }

  #make(calls: readonly VolumeCall[]): void {
    for (const call of calls) void this.#perform(call);
    this.#timer.arm();
  }

  async #perform(call: VolumeCall): Promise<void> {
    const { log, callPlugin } = this.#options;
    const { job, volume } = call;
    const result = await callPlugin(call, this.#abort.signal).catch((error: unknown): JobResult => {
      const reason = messageOf(error);
      return { ok: false, message: `plugin ${volume.spec.driver?.name}: ${reason}` };
    });
    const next = this.#volumes.finished(call, result, this.#now());
    if (next === undefined) return;
    const fields = { volume: volume.spec.annotations.name, nodeId: job.nodeId };
    if (result.ok) log.info(`volume: ${job.kind} succeeded`, fields);
    else log.warn(`volume: ${job.kind} failed`, { ...fields, error: result.message });
    this.#make(next);
  }

  #now(): number {
    return this.#options.clock.now();
  }
}
