// Removes orphaned tasks of other nodes from a shared host if the managers confirm that they should no longer run, and
// warns about the rest. Otherwise a node that rejoins under a new ID would run its services twice, with the same data
// directory or port.
import type { JudgeLeftoversResponse } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { ForeignTrace, SharedHost } from "../executor/port.ts";
import type { DispatcherConnection } from "./dispatcher-connection.ts";

/** Milliseconds between scans, with and without tasks of other nodes on the host. */
export const lookIntervalMs: Millis = 10_000;
const idleLookIntervalMs: Millis = 60_000;
/** The manager's limit on tasks per request. */
const questionTasksMax = 1000;

type Judge = Pick<DispatcherConnection, "judgeLeftovers">;

export interface LeftoverSweeperOptions {
  /** Undefined if the executor shares nothing with other nodes, in which case the sweeper is idle. */
  readonly host: SharedHost | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

export class LeftoverSweeper {
  readonly #options: LeftoverSweeperOptions;
  #judge: Judge | undefined;
  /** Whether the last scan found tasks of other nodes. */
  #hasOthers = true;
  /** The scan in progress, and the one queued after it. */
  #current: Promise<void> | undefined;
  #next: Promise<void> | undefined;
  #cancelTimer: CancelTimer = () => undefined;
  /** Nodes that have already been warned about. */
  readonly #named = new Set<string>();

  constructor(options: LeftoverSweeperOptions) {
    this.#options = options;
  }

  /** Scans immediately if the session is new. */
  follow(judge: Judge): void {
    if (this.#options.host === undefined || judge === this.#judge) return;
    this.#judge = judge;
    this.#hasOthers = true;
    void this.#lookAnew();
  }

  sessionLost(): void {
    this.#judge = undefined;
    this.#cancelTimer();
  }

  /**
   * Resolves when conflicting orphans have been removed, as far as the managers can identify them. The predecessor of a
   * task that is about to start may still be running under another node ID.
   */
  async settled(): Promise<void> {
    if (this.#judge !== undefined && this.#hasOthers) await this.#lookAnew();
  }

  /** A scan in progress may be outdated, so all callers that arrive during it share one follow-up scan. */
  #lookAnew(): Promise<void> {
    if (this.#current === undefined) {
      this.#current = this.#look().finally(() => {
        this.#current = undefined;
      });
      return this.#current;
    }
    this.#next ??= this.#current.then(() => {
      this.#next = undefined;
      return this.#lookAnew();
    });
    return this.#next;
  }

  async #look(): Promise<void> {
    const { clock, host, log } = this.#options;
    this.#cancelTimer();
    const judge = this.#judge;
    if (host === undefined || judge === undefined) return;
    try {
      const traces = await host.list();
      this.#hasOthers = traces.length > 0;
      for (let from = 0; from < traces.length; from += questionTasksMax) {
        await this.#sweep(host, judge, traces.slice(from, from + questionTasksMax));
      }
    } catch (error) {
      log.info("cannot check this host for orphaned tasks of other nodes; retrying", {
        reason: messageOf(error),
      });
    }
    if (this.#judge === undefined) return;
    const intervalMs = this.#hasOthers ? lookIntervalMs : idleLookIntervalMs;
    this.#cancelTimer();
    this.#cancelTimer = clock.setTimer(clock.now() + intervalMs, () => void this.#lookAnew());
  }

  async #sweep(host: SharedHost, judge: Judge, traces: readonly ForeignTrace[]): Promise<void> {
    const { log } = this.#options;
    const tasks = traces.map(({ nodeId, taskId }) => ({ nodeId, taskId }));
    const { endedTaskIds, unknownNodeIds } = await ask(judge, tasks);
    const ended = traces.filter(({ taskId }) => endedTaskIds.includes(taskId));
    // New tasks start when the scan ends, so one failure must not end it while other orphans are still stopping.
    await Promise.all(
      ended.map(async (trace) => {
        const { nodeId: node, taskId } = trace;
        log.warn("removing an orphaned task that another node left on this host", { taskId, node });
        await host.remove(trace).catch((error: unknown) => {
          const reason = messageOf(error);
          log.warn("cannot remove an orphaned task; retrying", { taskId, node, reason });
        });
      }),
    );
    for (const nodeId of unknownNodeIds) {
      const running = traces.filter((trace) => trace.nodeId === nodeId && trace.isRunning);
      if (this.#named.has(nodeId) || running.length === 0) continue;
      this.#named.add(nodeId);
      const what = "this host is running tasks of a node that is not in this swarm";
      const remedy =
        "unless that node is another swarmd or dockerd on this host, stop the tasks with this command (it deletes nothing)";
      const facts = { node: nodeId, tasks: running.length, command: host.stopCommand(nodeId) };
      log.warn(`${what}; ${remedy}`, facts);
    }
  }
}

/** Docker Engine managers and older managers lack this RPC. All other nodes are then treated as unknown. */
async function ask(
  judge: Judge,
  tasks: readonly Pick<ForeignTrace, "nodeId" | "taskId">[],
): Promise<Pick<JudgeLeftoversResponse, "endedTaskIds" | "unknownNodeIds">> {
  try {
    return await judge.judgeLeftovers({ tasks });
  } catch (error) {
    if (!(error instanceof Error && "code" in error) || error.code !== "unimplemented") throw error;
    return { endedTaskIds: [], unknownNodeIds: [...new Set(tasks.map(({ nodeId }) => nodeId))] };
  }
}
