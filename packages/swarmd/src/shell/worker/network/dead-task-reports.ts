// Exchanges reports of dead tasks with other nodes, through their DNS sockets. Containers can send to those too, and from
// any address, so a report is authenticated with a key that only nodes have.
import { createHmac, timingSafeEqual } from "node:crypto";
import type { EncryptionKey, Task } from "@swarmkit/proto/types";
import {
  chooseReportKeys,
  DeadTasks,
  reportRoundMs,
  type TaskReport,
} from "../../../core/network/dead-tasks.ts";
import type { EndpointMap } from "../../../core/network/endpoint-map.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";

/** As a DNS header, this marks a response, which earlier releases ignore. A new format needs a new header. */
const header = Buffer.from("\0\0\x80\0dead-tasks-1", "latin1");
const macBytes = 32;

export interface DeadTaskReportsOptions {
  readonly clock: Clock;
  readonly map: EndpointMap;
  readonly send: (networkId: string, address: string, message: Uint8Array) => void;
  /** Called when the tasks that the map avoids have changed. */
  readonly rerouted: () => void;
}

export class DeadTaskReports {
  readonly #options: DeadTaskReportsOptions;
  readonly #tasks: DeadTasks;
  #keys = chooseReportKeys([]);
  #cancelRound: CancelTimer | undefined;
  #isStopped = false;

  constructor(options: DeadTaskReportsOptions) {
    this.#options = options;
    this.#tasks = new DeadTasks(options.map);
  }

  configure(nodeId: string): void {
    this.#tasks.nodeId = nodeId;
  }

  /** Takes the keys of a session, or undefined if the session is lost. The last keys stay in use. */
  follow(keys: readonly EncryptionKey[] | undefined): void {
    if (keys !== undefined) this.#keys = chooseReportKeys(keys);
    this.#tasks.hasLeader = keys !== undefined;
    this.#continue(false);
  }

  taskChanged(task: Task): void {
    if (this.#tasks.taskChanged(task)) this.#continue(true);
  }

  taskGone(taskId: string): void {
    if (this.#tasks.taskGone(taskId)) this.#continue(true);
  }

  /** Returns false for any other kind of message. */
  hear(message: Buffer): boolean {
    const start = header.length + macBytes;
    if (message.length < start || !header.equals(message.subarray(0, header.length))) return false;
    const [mac, body] = [message.subarray(header.length, start), message.subarray(start)];
    if (!this.#keys.all.some((key) => timingSafeEqual(mac, sign(key, body)))) return true;
    if (this.#tasks.hear(decode(body), this.#options.clock.now())) this.#continue(true);
    return true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRound?.();
  }

  #continue(hasMapChanged: boolean): void {
    const { clock, rerouted } = this.#options;
    if (hasMapChanged) rerouted();
    if (this.#isStopped || this.#cancelRound || this.#tasks.isIdle(clock.now())) return;
    this.#cancelRound = clock.setTimer(clock.now() + reportRoundMs, () => this.#runRound());
  }

  #runRound(): void {
    const { clock, send } = this.#options;
    const { primary } = this.#keys;
    this.#cancelRound = undefined;
    for (const { address, networkId, report } of this.#tasks.nextRound(clock.now())) {
      const body = encode(report);
      if (primary) send(networkId, address, Buffer.concat([header, sign(primary, body), body]));
    }
    this.#continue(this.#tasks.expire(clock.now()));
  }
}

function encode(report: TaskReport): Buffer {
  return Buffer.from(report.map(([id, isDead]) => `${isDead ? "-" : "+"}${id}`).join(" "));
}

function decode(body: Buffer): TaskReport {
  return body
    .toString()
    .split(" ")
    .map((word) => [word.slice(1), word.startsWith("-")]);
}

function sign({ key }: EncryptionKey, body: Buffer): Buffer {
  return createHmac("sha256", key).update(header).update(body).digest();
}
