// One container on overlay networks: keeps the rules in its namespace pointed at swarmd.
import type { Millis } from "../../../../core/lib/time.ts";
import type { Clock } from "../../../base/clock.ts";
import { pause } from "../../../base/pause.ts";
import { KernelError } from "../kernel-tools.ts";
import { hasInterface } from "../namespaces.ts";
import {
  awaitSandboxPath,
  findResolverPorts,
  inspectSandbox,
  redirectQueries,
  removeRedirect,
} from "./sandbox.ts";

/**
 * Engines before Docker 28 create the namespace after calling the driver, and inotify does not report its mount. They
 * must still start their resolver and move the interfaces before the container's process runs, which takes much longer
 * than this interval.
 */
const sandboxPollMs: Millis = 4;
const resolverPollMs: Millis = 40;
const startTimeoutMs: Millis = 120_000;
/** The engine mounts a namespace right after it has created its path. */
const mountTimeoutMs: Millis = 5000;

export interface ContainerEndpoint {
  /** The engine's ID for the endpoint. */
  readonly endpointId: string;
  readonly networkId: string;
  /** The IPv4 address, which exists even on an IPv6-only network. */
  readonly address: string;
  /** The node's own address in that network. */
  readonly serverAddress: string;
  readonly hasVersion4: boolean;
}

/** A container that is joining its first overlay network. */
export interface Joining {
  /** Its interface, which is still on the host. */
  readonly iface: string;
  /** Whether it is a task's new container, and lacks the privilege to change its rules. */
  readonly isTrusted: boolean;
}

export class HiddenSandboxError extends KernelError {
  readonly sandbox: string;

  constructor(sandbox: string) {
    super(`no network namespace at ${sandbox}`);
    this.sandbox = sandbox;
  }
}

export class RedirectedContainer {
  /** The path of the container's network namespace. */
  readonly sandbox: string;
  readonly #clock: Clock;
  readonly #closing = new AbortController();
  /** DNS queries use the first endpoint. */
  endpoints: readonly ContainerEndpoint[];
  #last: Promise<unknown> = Promise.resolve();
  #lastRequired: Promise<unknown> = Promise.resolve();
  #queuedCount = 0;

  constructor(sandbox: string, endpoints: readonly ContainerEndpoint[], clock: Clock) {
    this.sandbox = sandbox;
    this.endpoints = endpoints;
    this.#clock = clock;
  }

  get isBusy(): boolean {
    return this.#queuedCount > 0;
  }

  /** Resolves when no rule update is in progress. */
  get settled(): Promise<unknown> {
    return this.#last;
  }

  /** Like `settled`, but does not wait for a `refresh`, during which the existing rules keep working. */
  get ready(): Promise<unknown> {
    return this.#lastRequired;
  }

  /** Rewrites rules that may be outdated. */
  refresh(): Promise<boolean> {
    return this.#enqueue(() => this.#write());
  }

  /** Writes the rules once. True when they are complete, or when there is nothing left to do. */
  apply(): Promise<boolean> {
    return this.#enqueueRequired(() => this.#write());
  }

  /**
   * Redirects the queries before the container's process can run. The engine starts its resolver only afterward, so `complete`
   * must add the way back to it.
   */
  begin({ isTrusted }: Joining): Promise<boolean> {
    return this.#enqueueRequired(() => this.#write({ isTrusted, isEarly: true }));
  }

  /**
   * Writes the rules as soon as the namespace exists, unless `hasBegun`, and again once the engine's resolver does. The
   * engine starts the resolver before it takes the interface from the host, which is far cheaper to poll than the resolver.
   */
  complete(
    { iface, isTrusted }: Joining,
    { hasBegun }: { readonly hasBegun: boolean },
  ): Promise<void> {
    return this.#enqueueRequired(async () => {
      const { signal } = this.#closing;
      const endAt = this.#clock.now() + startTimeoutMs;
      await this.#awaitSandbox(endAt);
      if (!hasBegun && !signal.aborted) await this.#write({ isTrusted, isEarly: true });
      while (!signal.aborted && this.#clock.now() <= endAt) {
        await pause(this.#clock, resolverPollMs, signal);
        if (signal.aborted || (!hasInterface(iface) && (await this.#write({ isTrusted })))) return;
      }
    });
  }

  /** Stops waiting for the engine. */
  close(): void {
    this.#closing.abort();
  }

  async #awaitSandbox(endAt: Millis): Promise<void> {
    const { signal } = this.#closing;
    await awaitSandboxPath(this.sandbox, this.#clock, startTimeoutMs, signal);
    let giveUpAt = endAt;
    while (!signal.aborted) {
      const state = inspectSandbox(this.sandbox);
      if (state === "visible") return;
      const now = this.#clock.now();
      if (state === "hidden") giveUpAt = Math.min(giveUpAt, now + mountTimeoutMs);
      if (now > giveUpAt) throw new HiddenSandboxError(this.sandbox);
      await pause(this.#clock, sandboxPollMs, signal);
    }
  }

  /** A ruleset is trusted only while the container starts, because a privileged one may join its namespace later. */
  async #write({ isEarly = false, isTrusted = false } = {}): Promise<boolean> {
    const { sandbox } = this;
    const isGone = (): boolean => inspectSandbox(sandbox) !== "visible";
    if (isGone()) return true;
    const [primary] = this.endpoints;
    try {
      if (primary !== undefined) {
        const { address: containerAddress, hasVersion4, serverAddress } = primary;
        const ports = isEarly ? { udp: 0, tcp: 0 } : await findResolverPorts(sandbox);
        await redirectQueries(
          { containerAddress, serverAddress, ports },
          { sandbox, hasVersion4, isTrusted },
        );
        return ports.udp !== 0 && ports.tcp !== 0;
      }
      await removeRedirect(sandbox);
    } catch (error) {
      if (!isGone()) throw error;
    }
    return true;
  }

  #enqueueRequired<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#enqueue(work);
    this.#lastRequired = this.#last;
    return result;
  }

  #enqueue<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#queuedCount += 1;
    const result = this.#last.then(work).finally(() => {
      this.#queuedCount -= 1;
    });
    this.#last = result.catch(() => undefined);
    return result;
  }
}
