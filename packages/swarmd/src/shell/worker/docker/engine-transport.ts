// The transport to the Docker Engine. Wraps dockerode with concurrency limits, timeouts and API version negotiation,
// and classifies errors as retryable or permanent.
import type { Agent as HttpAgent } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import type Docker from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { withinLimit } from "../../base/within-limit.ts";
import type { ExecutorError } from "../executor/port.ts";
import { createAgent, createClient } from "./engine-client.ts";
import { refused, StuckError, statusCodeOf, unreachable } from "./engine-error.ts";

/** Maximum number of concurrent short calls. */
const shortCallsMax = 32;
/**
 * Maximum number of concurrent creates and starts. More do not increase throughput and slow down other clients (with 20
 * containers on 2 cores, 4 to 8 at a time were as fast as 20).
 */
const heavyCallsMax = 8;
/** Maximum number of concurrent stops and pulls. They have their own pool so that they do not block short calls. */
const longCallsMax = 64;
/** After this time a call no longer counts toward its limit, so that containers on a hung mount do not block others. */
const slotMsMax = 10_000;
/** Maximum number of connections per pool, including those of such calls. */
const socketsMax = 512;
/** A busy engine can take a long time to create a container. */
const shortCallTimeoutMs = 120_000;
/** How long an engine that is shutting down returns 500 while still answering pings (measured: 0.7 s). */
const lastAnswersMs = 1000;

/** The newest API version that swarmd supports. Older engines are addressed with their own version. */
const apiVersionMax = "1.47";

const never: AbortSignal = new AbortController().signal;

/** Error statuses that a call treats as expected results. */
export type Tolerated = readonly number[];

interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Defaults to the timeout for short calls. */
  readonly timeoutMs?: Millis | undefined;
  readonly tolerated?: Tolerated;
  /** Set for a create or a start. */
  readonly isHeavy?: boolean;
}

export class EngineTransport {
  readonly socketPath: string;
  readonly #agents: readonly HttpAgent[];
  readonly short: Docker;
  readonly heavy: Docker;
  readonly long: Docker;
  /** Log streams stay open as long as they are read, so they have their own connection pool. */
  readonly logs: Docker;
  readonly #shortSlots = new Semaphore(shortCallsMax);
  readonly #heavySlots = new Semaphore(heavyCallsMax);
  #isHung = false;
  #negotiated: Promise<void> | undefined;
  /** The most recently negotiated API version. */
  #apiVersion = "";
  /** Aborts pending requests when the connection to the engine is lost. */
  #lost: AbortController = new AbortController();

  constructor(socketPath: string) {
    this.socketPath = socketPath;
    const short = createAgent({ keepAlive: true, maxSockets: socketsMax });
    const long = createAgent({ keepAlive: false, maxSockets: longCallsMax });
    const heavy = createAgent({ keepAlive: true, maxSockets: socketsMax });
    const logs = createAgent();
    this.#agents = [short, heavy, long, logs];
    this.logs = createClient({ socketPath, agent: logs });
    this.heavy = createClient({ socketPath, agent: heavy });
    this.short = createClient({ socketPath, agent: short });
    this.long = createClient({ socketPath, agent: long });
  }

  /** Aborts pending requests and makes the next call negotiate the API version again. */
  connectionLost(): void {
    this.#negotiated = undefined;
    this.#lost.abort(new Error("the connection to the engine was lost"));
    this.#lost = new AbortController();
  }

  /** While the engine hangs, all calls fail at once with a retryable error, so that nothing waits for it. */
  setHung(isHung: boolean): void {
    if (isHung && !this.#isHung) this.connectionLost();
    this.#isHung = isHung;
  }

  /** Aborts when the current connection to the engine is lost. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether the engine supports this API version or a newer one. */
  async hasApi(version: string): Promise<boolean> {
    await this.negotiate();
    return lowerVersion(version, this.#apiVersion) === version;
  }

  close(): void {
    for (const agent of this.#agents) agent.destroy();
  }

  /** Like `call`, but returns undefined for a tolerated status (404 by default). */
  async find<T>(
    options: CallOptions,
    ask: (abortSignal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    const tolerated = options.tolerated ?? [404];
    try {
      return await this.call({ ...options, tolerated }, ask);
    } catch (error) {
      const status = statusCodeOf(error);
      if (status !== undefined && tolerated.includes(status)) return undefined;
      throw error;
    }
  }

  /** Throws an `ExecutorError`, except for tolerated statuses, whose errors are rethrown unchanged. */
  async call<T>(options: CallOptions, ask: (abortSignal: AbortSignal) => Promise<T>): Promise<T> {
    if (options.timeoutMs !== undefined) return await this.#send(options, ask);
    const { promise, resolve } = Promise.withResolvers<T>();
    void (options.isHeavy ? this.#heavySlots : this.#shortSlots).run(async () => {
      const answered = Promise.withResolvers<void>();
      resolve(this.#send(options, (signal) => ask(signal).finally(answered.resolve)));
      await Promise.allSettled([withinLimit(Promise.race([answered.promise, promise]), slotMsMax)]);
    });
    return await (options.signal ? orAborted(promise, options.signal) : promise);
  }

  async #send<T>(
    { signal = never, timeoutMs = shortCallTimeoutMs, tolerated = [], isHeavy }: CallOptions,
    ask: (abortSignal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    await this.negotiate();
    const lost = this.#lost.signal;
    const timeout = AbortSignal.timeout(timeoutMs);
    const abortSignal = AbortSignal.any([signal, timeout, lost]);
    try {
      abortSignal.throwIfAborted();
      // dockerode never settles a call whose connection breaks mid-response.
      return await orAborted(ask(abortSignal), abortSignal);
    } catch (error) {
      signal.throwIfAborted();
      if (isHeavy && timeout.aborted) throw new StuckError(timeoutMs);
      const status = statusCodeOf(error);
      if (status !== undefined && tolerated.includes(status)) throw error;
      throw await this.explain(error, status, lost);
    }
  }

  /** A 500 is a permanent error only if the engine is not shutting down. */
  async explain(
    error: unknown,
    status: number | undefined,
    lost: AbortSignal,
  ): Promise<ExecutorError> {
    const isAway =
      status === undefined || status === 503 || (status === 500 && !(await this.isStaying(lost)));
    return isAway ? unreachable(this.socketPath, error) : refused("failed", "", error);
  }

  /** Whether the engine is still up after the time that a shutdown would take. */
  async isStaying(lost: AbortSignal): Promise<boolean> {
    try {
      await delay(lastAnswersMs, undefined, { signal: lost });
      await orAborted(this.short.ping(), lost);
      return true;
    } catch {
      // The engine went down in the meantime, although it may be back already.
      return false;
    }
  }

  /** Negotiates the API version, once per connection. */
  negotiate(): Promise<void> {
    if (this.#isHung) return Promise.reject(unreachable(this.socketPath, "it is not responding"));
    this.#negotiated ??= orAborted(this.#askVersion(), this.lost).catch((error: unknown) => {
      this.#negotiated = undefined;
      throw unreachable(this.socketPath, error);
    });
    return this.#negotiated;
  }

  async #askVersion(): Promise<void> {
    const options = { socketPath: this.socketPath, timeout: shortCallTimeoutMs };
    const { ApiVersion } = await createClient(options).version();
    this.#apiVersion = lowerVersion(ApiVersion, apiVersionMax);
    const version = `v${this.#apiVersion}`;
    for (const docker of [this.short, this.heavy, this.long, this.logs])
      Object.assign(docker.modem, { version });
  }
}

/** The lower of two API versions `major.minor`. */
export function lowerVersion(left: string, right: string): string {
  const [leftMajor = 0, leftMinor = 0] = left.split(".").map(Number);
  const [rightMajor = 0, rightMinor = 0] = right.split(".").map(Number);
  const isLeftLower =
    leftMajor < rightMajor || (leftMajor === rightMajor && leftMinor < rightMinor);
  return isLeftLower ? left : right;
}
