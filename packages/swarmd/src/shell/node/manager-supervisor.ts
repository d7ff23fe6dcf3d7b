// Runs a manager in this process while the node's certificate has the manager role. Promotion and demotion do not
// interrupt running tasks (swarmkit node/node.go, superviseManager).

import type { Millis } from "../../core/lib/time.ts";
import type { ClusterMember } from "../../core/model/cluster-member.ts";
import type { Clock } from "../base/clock.ts";
import { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";
import { waitAtMost } from "../base/pause.ts";
import type { OpenRepository } from "../base/tree-repository.ts";
import type { SecurityConfig } from "../identity/security-config.ts";

/** How long to wait for a worker certificate after removal from the Raft group (SwarmKit: 16 s). */
export const roleChangeTimeoutMs: Millis = 16_000;
/** Delay between attempts to start the manager on a promoted node, in milliseconds. */
export const restartDelayMs: Millis = 5000;

export interface SupervisedManager {
  /** Calls `listening` once the control socket accepts connections, which wait until the manager serves. */
  start(listening: () => void): Promise<"serving" | "uninitialized">;
  /** Resolves with true if the manager must be replaced by one with a new clock, and with false when it stops. */
  awaitClockStep(followsStep: boolean): Promise<boolean>;
  /** The Raft members, once the manager has started. */
  members(): readonly ClusterMember[];
  readonly openRepository: OpenRepository;
  /** Transfers leadership and stops. Must be called even if the manager did not start. */
  stop(): Promise<void>;
}

/** The result of the first attempt to start the manager. */
export type FirstStart = "serving" | "starting" | "uninitialized" | "not-a-manager";

export interface ManagerSupervisorOptions {
  readonly security: SecurityConfig;
  readonly clock: Clock;
  readonly log: Logger;
  /** The manager calls `end` when the other managers no longer accept it as a Raft member. */
  create(end: (why: Expulsion) => void): Promise<SupervisedManager>;
  /** Called once the manager has a Raft log. */
  started(): Promise<void>;
  /** Deletes the node's Raft state after it has left the Raft group. */
  forget(): Promise<void>;
  /** Called when the role in the certificate may be out of date. */
  renewCertificate(): void;
  /** Whether the node's desired role is manager, according to the latest session message. */
  isWanted(): boolean;
}

/** Why the other managers reject this one. */
export type Expulsion =
  | "removed"
  /** Another host is running with the same manager identity. */
  | "copied";

/** Why a manager stopped. */
type End = "stopped" | "demoted" | "clock-set" | Expulsion;

export class ManagerSupervisor {
  readonly #options: ManagerSupervisorOptions;
  readonly #stopping = Promise.withResolvers<void>();
  readonly #firstListen = Promise.withResolvers<void>();
  readonly #firstStart = Promise.withResolvers<void>();
  #manager: SupervisedManager | undefined;
  #isServing = false;
  #isStopped = false;
  #hasSeenStep = false;
  #loop: Promise<void> = Promise.resolve();

  constructor(options: ManagerSupervisorOptions) {
    this.#options = options;
  }

  /** Whether the local manager is serving requests. */
  get isServing(): boolean {
    return this.#isServing;
  }

  /** The Raft members as seen by the local manager; undefined while it is not serving. */
  get members(): readonly ClusterMember[] | undefined {
    return this.#isServing ? this.#manager?.members() : undefined;
  }

  readonly openRepository: OpenRepository = (signal) =>
    this.#isServing ? this.#manager?.openRepository(signal) : undefined;

  /** Resolves when the first manager has created its control socket, and at the latest with `firstStart`. */
  get firstListen(): Promise<void> {
    return Promise.race([this.#firstListen.promise, this.#firstStart.promise]);
  }

  /** Resolves when the first start of the manager succeeds or fails, or when the node turns out to be a worker. */
  get firstStart(): Promise<void> {
    return this.#firstStart.promise;
  }

  /**
   * Starts the manager if the node is one, and then follows role changes. Rejects with a coded error if the first start
   * fails. Later starts are retried, because the node has tasks to run in the meantime. With `isPatient`, the first
   * start is also retried, and is awaited only until the control socket exists.
   */
  async start(options: { readonly isPatient: boolean }): Promise<FirstStart> {
    if (!this.#isManager()) {
      this.#firstStart.resolve();
      this.#loop = this.#run(undefined);
      return "not-a-manager";
    }
    const first = await this.#startManager();
    if (first === undefined) return "starting";
    if (options.isPatient) {
      this.#loop = this.#run(first);
      await this.firstListen;
      return "starting";
    }
    if ((await first.outcome) === "uninitialized") {
      await first.manager.stop();
      return "uninitialized";
    }
    this.#loop = this.#run(first);
    return "serving";
  }

  /** Stops the manager and the supervisor. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#stopping.resolve();
    this.#firstStart.resolve();
    this.#isServing = false;
    await this.#manager?.stop();
    await this.#loop;
  }

  async #run(first: StartedManager | undefined): Promise<void> {
    let current = first;
    while (!this.#isStopped) {
      if (current === undefined) {
        await this.#until(() => this.#isManager());
        if (this.#isStopped) return;
        current = await this.#startManager();
        if (current === undefined) return;
      }
      const end = await this.#follow(current);
      // A duplicate manager stays stopped until the process is restarted.
      if (end === "stopped" || end === "copied") return;
      current = undefined;
      if (end === "removed") await this.#awaitWorkerCertificate();
      if (end === "removed" && !this.#isManager()) await this.#options.forget();
    }
  }

  /** Returns undefined if the supervisor was stopped in the meantime. */
  async #startManager(): Promise<StartedManager | undefined> {
    const { create, started } = this.#options;
    const expelled = Promise.withResolvers<Expulsion>();
    const manager = await create(expelled.resolve);
    if (this.#isStopped) {
      await manager.stop();
      return undefined;
    }
    this.#manager = manager;
    const start = async (): Promise<"serving" | "uninitialized"> => {
      const outcome = await manager.start(this.#firstListen.resolve);
      if (outcome === "serving") {
        await started();
        if (this.#manager === manager && !this.#isStopped) this.#isServing = true;
      }
      return outcome;
    };
    const outcome = start();
    // The code that awaits the outcome handles a failure, but nothing awaits it during shutdown.
    outcome.catch(() => undefined).finally(() => this.#firstStart.resolve());
    return { manager, outcome, expelled: expelled.promise };
  }

  /** Waits until the manager has to stop, and stops it. */
  async #follow({ manager, outcome, expelled }: StartedManager): Promise<End> {
    const { log, forget } = this.#options;
    const interruption = outcome.then(
      async () =>
        (await manager.awaitClockStep(this.#hasSeenStep))
          ? ("clock-set" as const)
          : await new Promise<never>(() => undefined),
      (error: Error) => error,
    );
    const why =
      (await this.#until(() => !this.#isManager(), Promise.race([expelled, interruption]))) ??
      "demoted";
    this.#isServing = false;
    if (this.#isStopped) return "stopped";
    await manager.stop();
    this.#manager = undefined;
    if (why instanceof Error) {
      log.error("failed to start the manager on this node; retrying", describe(why));
      await this.#pause(restartDelayMs);
      return this.#isStopped ? "stopped" : "demoted";
    }
    log.info("the manager on this node has stopped; the node keeps running", { why });
    this.#hasSeenStep ||= why === "clock-set";
    // After a step of the clock, the next manager continues with the same log.
    if (why !== "copied" && (why !== "clock-set" || !this.#isManager())) await forget();
    return why;
  }

  /**
   * A node removed from the Raft group becomes a worker with its next certificate. If it has been promoted again by
   * then, or receives no new certificate, it rejoins the group.
   */
  async #awaitWorkerCertificate(): Promise<void> {
    const { isWanted, renewCertificate, security } = this.#options;
    const before = security.identity;
    const isSettled = (): boolean =>
      !this.#isManager() || (security.identity !== before && isWanted());
    for (let tries = 0; tries < 2 && !this.#isStopped && !isSettled(); tries += 1) {
      renewCertificate();
      await this.#until(isSettled, this.#pause(roleChangeTimeoutMs));
    }
  }

  #isManager(): boolean {
    return this.#options.security.identity.role === "swarm-manager";
  }

  /** Resolves when the identity meets the condition or the supervisor stops, or with the result of an earlier interruption. */
  async #until<T>(
    isMet: () => boolean,
    ...interruptions: readonly Promise<T>[]
  ): Promise<T | undefined> {
    if (isMet()) return undefined;
    const met = Promise.withResolvers<void>();
    const forget = this.#options.security.onChange(() => {
      if (isMet()) met.resolve();
    });
    const result = await Promise.race([met.promise, this.#stopping.promise, ...interruptions]);
    forget();
    return result ?? undefined;
  }

  async #pause(spanMs: Millis): Promise<void> {
    await waitAtMost(this.#options.clock, spanMs, this.#stopping.promise);
  }
}

interface StartedManager {
  readonly manager: SupervisedManager;
  readonly outcome: Promise<"serving" | "uninitialized">;
  readonly expelled: Promise<Expulsion>;
}

function describe(error: Error): { readonly reason: string; readonly code?: string } {
  const code = error instanceof SwarmdError ? { code: error.code } : {};
  return { reason: error.message, ...code };
}
