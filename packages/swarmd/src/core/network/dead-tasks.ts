// Takes dead tasks out of load balancing while no leader does. A node avoids its own dead tasks, and reports them to its
// peers for as long as its endpoint map still routes to them. Reports are repeated, so they may be lost or reordered.
import type { EncryptionKey, Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { isUnhealthy } from "@swarmkit/spec/health";
import type { Millis } from "../lib/time.ts";
import { keyRingOf } from "../model/networks/network-keys.ts";
import { bare } from "./addresses.ts";
import { type EndpointMap, mayServe, pathIdOf } from "./endpoint-map.ts";

/** Also the delay of the first report. A leader usually withdraws the task sooner, and then nothing is sent. */
export const reportRoundMs: Millis = 500;
/** Keeps a report within the MTU. */
const tasksPerReportMax = 28;
/** Bounds the cost, whatever the size of the swarm. */
const reportsPerRoundMax = 200;
/** How long a node that has a leader believes a report that is not repeated. */
const lapseMs: Millis = 10_000;

/** A task ID, and whether the task is dead. */
export type TaskReport = readonly (readonly [string, boolean])[];

export interface AddressedReport {
  readonly networkId: string;
  /** The peer's own address in that network. */
  readonly address: string;
  readonly report: TaskReport;
}

/** Reports are signed with the primary key and checked against all, because a node may have missed a rotation. */
export function chooseReportKeys(keys: readonly EncryptionKey[]): ReturnType<typeof keyRingOf> {
  return keyRingOf(keys, "networking:gossip");
}

export class DeadTasks {
  readonly #map: EndpointMap;
  /** The IDs of the local tasks that died while they were routed. */
  readonly #own = new Set<string>();
  /** When each local task was last reported as dead. */
  readonly #reportedAt = new Map<string, Millis>();
  /** When each task of another node was last heard to be dead. */
  readonly #heardAt = new Map<string, Millis>();
  /** The position of the next report, if they do not all fit into one round. */
  #turn = 0;
  nodeId = "";
  hasLeader = false;

  constructor(map: EndpointMap) {
    this.#map = map;
  }

  /** Like the other methods, returns true if the map has changed. */
  taskChanged({ id, status }: Task): boolean {
    const isDead = (isTerminal(status.state) || isUnhealthy(status)) && this.#isRouted(id);
    this.#own[isDead ? "add" : "delete"](id);
    return this.#map.avoid(id, isDead ? "dead" : undefined);
  }

  taskGone(taskId: string): boolean {
    this.#own.delete(taskId);
    this.#reportedAt.delete(taskId);
    return this.#map.avoid(taskId, undefined);
  }

  hear(report: TaskReport, now: Millis): boolean {
    const changed = report.filter(([id, isDead]) => {
      if (!isDead) return this.#release(id);
      if (!this.#isRouted(id) || this.#map.endpointsOfTask(id)[0]?.nodeId === this.nodeId)
        return false;
      this.#heardAt.set(id, now);
      return this.#map.avoid(id, "dead");
    });
    return changed.length > 0;
  }

  /**
   * Forgets the reports that a leader has superseded. Without a leader they do not lapse, because a task stays dead when
   * its node's swarmd stops.
   */
  expire(now: Millis): boolean {
    const outdated = [...this.#heardAt].filter(
      ([id, at]) => !this.#isRouted(id) || (this.hasLeader && now >= at + lapseMs),
    );
    for (const [id] of outdated) this.#release(id);
    return outdated.length > 0;
  }

  /** Whether rounds can pause until the next input. */
  isIdle(now: Millis): boolean {
    return this.#heardAt.size === 0 && this.#listReported(now).length === 0;
  }

  nextRound(now: Millis): readonly AddressedReport[] {
    const tasks = this.#listReported(now);
    for (const [id, isDead] of tasks) if (isDead) this.#reportedAt.set(id, now);
    const peers = this.#listPeers(tasks);
    const count = peers.length * Math.ceil(tasks.length / tasksPerReportMax);
    return Array.from({ length: Math.min(count, reportsPerRoundMax) }).flatMap(() => {
      const turn = this.#turn % count;
      this.#turn = turn + 1;
      const peer = peers[turn % peers.length];
      const start = Math.floor(turn / peers.length) * tasksPerReportMax;
      return peer ? { ...peer, report: tasks.slice(start, start + tasksPerReportMax) } : [];
    });
  }

  /** A task that has come back is reported for as long as a peer may still avoid it. */
  #listReported(now: Millis): TaskReport {
    return [...this.#own.union(this.#reportedAt)].flatMap((id): TaskReport => {
      const isDead = this.#own.has(id);
      const hasLapsed = this.hasLeader && now >= (this.#reportedAt.get(id) ?? 0) + lapseMs;
      return this.#isRouted(id) && (isDead || !hasLapsed) ? [[id, isDead]] : [];
    });
  }

  /** Returns one destination for each path to a swarmd node in the tasks' networks. */
  #listPeers(tasks: TaskReport): readonly Omit<AddressedReport, "report">[] {
    const map = this.#map;
    const endpoints = tasks.flatMap(([id]) => map.endpointsOfTask(id));
    const peers = new Map<string, Omit<AddressedReport, "report">>();
    for (const networkId of new Set(endpoints.map((it) => it.networkId))) {
      for (const { address, byGossip, nodeId, taskId } of map.endpointsOf(networkId)) {
        if (taskId !== "" || byGossip || nodeId === this.nodeId) continue;
        peers.set(pathIdOf(nodeId, map.portOf(networkId)), { networkId, address: bare(address) });
      }
    }
    return [...peers.values()];
  }

  #release(taskId: string): boolean {
    return this.#heardAt.delete(taskId) && this.#map.avoid(taskId, undefined);
  }

  #isRouted(taskId: string): boolean {
    return this.#map.endpointsOfTask(taskId).some(mayServe);
  }
}
