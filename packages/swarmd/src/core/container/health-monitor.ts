// Derives a task's health from its health check results, using the same rules as Docker.
import type { Duration, HealthConfig, Task } from "@swarmkit/proto/types";
import { fromDuration, toDuration } from "@swarmkit/spec";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import type { Millis } from "../lib/time.ts";

/** Docker's defaults for the check interval, the interval during the start period, and the check timeout. */
const [intervalMsDefault, startIntervalMsDefault, timeoutMsDefault] = [30_000, 5000, 30_000];
const retriesDefault = 3;

export type Health = "starting" | "healthy" | "unhealthy";

/** The result and output of one health check. */
export interface HealthReport {
  readonly isHealthy: boolean;
  readonly output: string;
}

export class HealthMonitor {
  readonly #config: HealthConfig;
  readonly #startedAt: Millis;
  #health: Health = "starting";
  #failures = 0;
  #lastAt: Millis;
  #output = "";

  /** Creates a monitor for a task that started at `startedAt` and has not been checked before `now`. */
  constructor(config: HealthConfig, { startedAt, now }: { startedAt: Millis; now: Millis }) {
    this.#config = config;
    this.#startedAt = startedAt;
    this.#lastAt = now;
  }

  get health(): Health {
    return this.#health;
  }

  /** The output of the last check. */
  get output(): string {
    return this.#output;
  }

  /** When the next check is due. */
  get nextAt(): Millis {
    const { interval, startInterval } = this.#config;
    return this.#isStarting(this.#lastAt)
      ? this.#lastAt + toMillis(startInterval, startIntervalMsDefault)
      : this.#lastAt + toMillis(interval, intervalMsDefault);
  }

  /** The timeout for one check. */
  get timeoutMs(): Millis {
    return toMillis(this.#config.timeout, timeoutMsDefault);
  }

  /** Records the result of a check. */
  report({ isHealthy, output }: HealthReport, now: Millis): void {
    this.#lastAt = now;
    this.#output = output.trim();
    if (isHealthy) {
      this.#health = "healthy";
      this.#failures = 0;
    } else if (!this.#isStarting(now)) {
      this.#failures += 1;
      if (this.#failures >= (this.#config.retries || retriesDefault)) this.#health = "unhealthy";
    }
  }

  /** Whether the task is in its start period, during which failures are not counted. */
  #isStarting(now: Millis): boolean {
    const periodMs = toMillis(this.#config.startPeriod, 0);
    return this.#health === "starting" && now < this.#startedAt + periodMs;
  }
}

/** An image's HEALTHCHECK. A duration that it does not state is 0. */
export interface ImageHealthCheck {
  readonly test: readonly string[];
  readonly intervalMs: Millis;
  readonly startPeriodMs: Millis;
  readonly startIntervalMs: Millis;
}

/** Applies the start period that the leader has given the task. One that its spec or its image states has no overtime. */
export function withStartPeriod(task: Task, image?: ImageHealthCheck): Task {
  const { container } = task.spec;
  const own: HealthConfig = container?.healthcheck ?? { test: [], retries: 0 };
  const graceMs = Number(readLabel(task.annotations.labels, taskMarkers.startPeriod));
  const hasCheck = (own.test[0] ?? image?.test[0] ?? "NONE") !== "NONE";
  const isStated = toMillis(own.startPeriod, image?.startPeriodMs ?? 0) > 0;
  if (container === undefined || !hasCheck || !(graceMs > 0)) return task;
  if (isStated) {
    const { [taskMarkers.overtime]: _, ...labels } = task.annotations.labels;
    return { ...task, annotations: { ...task.annotations, labels } };
  }
  // A start period has its own interval, which must not delay a check that is meant to run more often.
  const intervalMs = toMillis(own.interval, image?.intervalMs || intervalMsDefault);
  const startIntervalMs = image?.startIntervalMs || Math.min(intervalMs, startIntervalMsDefault);
  const healthcheck = {
    ...own,
    startPeriod: toDuration(graceMs),
    startInterval: toDuration(toMillis(own.startInterval, startIntervalMs)),
  };
  return { ...task, spec: { ...task.spec, container: { ...container, healthcheck } } };
}

/** Clients select the default by omitting a duration or sending 0. */
function toMillis(duration: Duration | undefined, byDefault: Millis): Millis {
  const asked = duration === undefined ? 0 : fromDuration(duration);
  return asked > 0 ? asked : byDefault;
}
