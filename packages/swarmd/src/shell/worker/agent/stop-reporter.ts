// Tells the managers why swarmd stops and, after the next start, which tasks have ended in between.
import type { NodeDescription, Task } from "@swarmkit/proto/types";
import { mayBeRunning } from "@swarmkit/spec";
import { type StopReason, withStopReport } from "@swarmkit/spec/fitness";
import { writesLocalData } from "@swarmkit/spec/local-data-operations";
import { drainMsMax, lingerMs } from "../../../core/agent/task-machine.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { overlayNetworkIds } from "../../../core/model/networks/overlay-networks.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause, waitAtMost } from "../../base/pause.ts";
import type { Executor, TaskTrace } from "../executor/port.ts";
import { type DispatcherConnection, DispatcherError } from "./dispatcher-connection.ts";

/** A manager that does not answer must not hold up a restart. */
const announcementMsMax: Millis = 3000;
/** Nor must an engine that does not answer keep the node from registering. */
const checkMsMax: Millis = 2000;

type Manager = Pick<DispatcherConnection, "announceShutdown">;

export interface StopReporterOptions {
  readonly executor: Pick<Executor, "list">;
  readonly tasks: () => readonly Task[];
  /** Resolves when no node routes new connections to the task. */
  readonly drained: (taskId: string) => Promise<void> | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

export class StopReporter {
  readonly #options: StopReporterOptions;
  #manager: Manager | undefined;
  /** Whether the node has closed its session only to open another. */
  #isRenewing = false;
  #reason: StopReason | undefined;
  /** Makes another attempt at an announcement that is still unfinished. */
  #retry: (() => void) | undefined;
  /** The journal's statuses of the tasks that were routed to, and had no container running at the start. */
  #ended = new Map<string, Task["status"]>();
  #checking: Promise<void> | undefined;

  constructor(options: StopReporterOptions) {
    this.#options = options;
  }

  began(manager: Manager): void {
    this.#manager = manager;
    this.#retry?.();
  }

  lost(): void {
    this.#manager = undefined;
    this.#isRenewing = false;
  }

  /** Follows `lost` if nothing has failed. */
  renewing(): void {
    this.#isRenewing = true;
  }

  /**
   * Registering ends a withdrawal, and statuses can only follow it. The first description therefore names the tasks that
   * a reboot has ended, or other nodes would route to them in between.
   */
  resume(tasks: readonly Task[]): void {
    const { clock, executor } = this.#options;
    const routed = tasks.filter(isRouted);
    if (routed[0] === undefined) return;
    const note = (traces: readonly TaskTrace[]): void => {
      const running = new Set(traces.filter((it) => it.isRunning).map((it) => it.taskId));
      const ended = routed.filter(({ id }) => !running.has(id));
      this.#ended = new Map(ended.map(({ id, status }) => [id, status]));
    };
    const listing = executor.list(routed[0].nodeId).then(note, () => undefined);
    this.#checking = waitAtMost(clock, checkMsMax, listing);
  }

  /** Returns true, once, for an ended task that has been restarted in place, which outdates the description. */
  noteRestart({ id, status }: Task): boolean {
    return (
      status.state === "RUNNING" && !isEqual(status, this.#ended.get(id)) && this.#ended.delete(id)
    );
  }

  /** Repeats the announcement too, because a stopping node that registers again would otherwise revoke it. */
  async complete(description: NodeDescription): Promise<NodeDescription> {
    await this.#checking;
    const hasEnded = ({ desiredState, id }: Task): boolean =>
      desiredState === "RUNNING" && this.#ended.has(id);
    const ended = this.#options.tasks().filter(hasEnded);
    return withStopReport(
      description,
      this.#reason,
      ended.map(({ id }) => id),
    );
  }

  /** Never rejects. Without the announcement, the managers treat the stop as a failure. */
  async announce(reason: StopReason): Promise<void> {
    const { clock, log, tasks } = this.#options;
    if (!tasks().some((task) => mayBeRunning(task) || writesLocalData(task.spec))) return;
    this.#reason = reason;
    // Only a withdrawal is worth the wait for an election.
    const withdraws = reason === "shutdown" && tasks().some(isRouted);
    if (!withdraws && this.#manager === undefined && !this.#isRenewing) return;
    const done = Promise.withResolvers<void>();
    const ending = new AbortController();
    this.#retry = () => {
      this.#attempt(reason, ending.signal).then(done.resolve, (error: unknown) => {
        log.info("cannot announce the stop to the managers", { reason: messageOf(error) });
        // An attempt that has failed with its session is repeated in the next one.
        if (!withdraws || isUnimplemented(error)) done.resolve();
      });
    };
    if (this.#manager !== undefined) this.#retry();
    await waitAtMost(clock, withdraws ? drainMsMax : announcementMsMax, done.promise);
    this.#retry = undefined;
    ending.abort();
  }

  async #attempt(reason: StopReason, signal: AbortSignal): Promise<void> {
    const { clock, drained, log } = this.#options;
    const { withdrawnTaskIds = [] } = (await this.#manager?.announceShutdown({ reason })) ?? {};
    if (withdrawnTaskIds.length === 0) return;
    await Promise.all(withdrawnTaskIds.map(drained));
    log.info("no node routes to the withdrawn tasks", { tasks: withdrawnTaskIds.length });
    await pause(clock, lingerMs, signal);
  }
}

function isRouted({ networks, status }: Task): boolean {
  return status.state === "RUNNING" && overlayNetworkIds(networks).length > 0;
}

function isUnimplemented(error: unknown): boolean {
  return error instanceof DispatcherError && error.code === "unimplemented";
}
