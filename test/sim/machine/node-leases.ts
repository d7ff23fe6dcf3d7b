// Runs a node's real lease machine, with a simulated watchdog that outlives the agent and needs no engine.

import type { RenewLeasesResponse, Task } from "../../../packages/proto/gen/types.ts";
import { isFenced, leaseExpiredError } from "../../../packages/spec/src/fencing.ts";
import { fencingGraceMs } from "../../../packages/spec/src/pods/index.ts";
import type { CallOutcome, ControllerCall } from "../../../packages/swarmd/src/core/agent/call.ts";
import {
  type LeaseInput,
  type LeaseRequest,
  Leases,
} from "../../../packages/swarmd/src/core/agent/leases.ts";
import type { SimAgent, SimAgentOptions } from "./agent.ts";
import type { Caller } from "./caller.ts";
import { Timers } from "./timers.ts";

const requestTimeoutMs = 5000;
/** Containers ignore the stop signal, and the watchdog uses almost all of the documented margin. */
const killDelayMs = 4000;

export class NodeLeases {
  readonly name: string;
  readonly epoch = 0;
  readonly pausedUntilMs = 0;
  requestsCount = 0;
  readonly #agent: SimAgent;
  readonly #caller: Caller;
  readonly #managers: SimAgentOptions["managers"];
  readonly #watchdog: Timers;
  /** The watchdog's files, by task ID. A power failure loses them. */
  readonly #deadlines = new Map<string, number>();
  readonly #wanted = new Map<string, Task>();
  #machine = new Leases();
  #managerIndex = 0;
  #isAnswered = true;

  constructor(agent: SimAgent, caller: Caller, { managers, world }: SimAgentOptions) {
    this.name = `${agent.name} watchdog`;
    this.#agent = agent;
    this.#caller = caller;
    this.#managers = managers;
    this.#watchdog = new Timers(world, this, agent.clock);
  }

  crash(kind: "killed" | "power"): void {
    this.#machine = new Leases();
    this.#wanted.clear();
    if (kind !== "power") return;
    this.#deadlines.clear();
    this.#watchdog.clear();
  }

  handle(_: string, taskId: unknown, armed: unknown): boolean {
    if (!this.#watchdog.take(taskId, armed)) return false;
    this.#agent.killContainer(taskId as string);
    return true;
  }

  callBegan(task: Task, call: ControllerCall): void {
    const until = this.#deadlines.get(task.id);
    if (!isFenced(task) || this.#wanted.has(task.id)) return;
    if (call !== "start" && until === undefined) return;
    this.#wanted.set(task.id, task);
    this.step({ type: "want", taskId: task.id, until });
  }

  /** Returns undefined if the executor may perform the call. */
  intercept({ id }: Task, call: ControllerCall): CallOutcome | "wait" | undefined {
    if (!this.#wanted.has(id) || (call !== "start" && call !== "wait")) return undefined;
    const until = this.#deadlines.get(id);
    if (until === undefined) return "wait";
    if (until > this.#watchdog.now()) return undefined;
    if (this.#agent.executor.isRunning(id)) return "wait";
    return { type: "failed", message: leaseExpiredError, isRetryable: false };
  }

  callFinished(taskId: string, call: ControllerCall, outcome: CallOutcome): void {
    const mayStart = call === "start" && (outcome.type !== "failed" || outcome.isRetryable);
    if (mayStart || call === "update" || this.#agent.executor.isRunning(taskId)) return;
    if (!this.#wanted.delete(taskId)) return;
    this.#deadlines.set(taskId, 0);
    this.#watchdog.arm(taskId, undefined);
    this.step({ type: "release", taskId });
  }

  step(input: LeaseInput): void {
    for (const effect of this.#machine.step(input, this.#watchdog.now())) {
      if (effect.type === "request") this.#request(effect);
      if (effect.type !== "extend") continue;
      const task = this.#wanted.get(effect.taskId);
      if (task === undefined) continue;
      this.#deadlines.set(task.id, effect.until);
      this.#watchdog.arm(task.id, effect.until + fencingGraceMs(task) + killDelayMs);
    }
    this.#agent.timers.arm("leases", this.#machine.nextDeadline());
  }

  #request(request: LeaseRequest): void {
    const { sentAt } = request;
    const managers = this.#managers();
    if (!this.#isAnswered) this.#managerIndex += 1;
    const manager = managers[this.#managerIndex % managers.length];
    if (manager === undefined) return;
    this.#isAnswered = false;
    this.requestsCount += 1;
    this.#caller.call<RenewLeasesResponse>(
      manager,
      {
        label: "renew leases",
        timeoutMs: requestTimeoutMs,
        perform: ({ leases }, respond) => leases.renew(request, this.#agent.name, respond),
      },
      (answer) => {
        this.#isAnswered ||= answer.ok;
        if (answer.ok) this.step({ type: "answered", sentAt, grants: answer.value.granted });
        else this.step({ type: "failed", sentAt });
      },
    );
  }
}
