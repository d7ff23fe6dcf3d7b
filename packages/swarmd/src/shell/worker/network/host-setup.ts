// Prepares this host for overlay networks: takes the host's network lock, probes the kernel, and registers the network
// driver with the engine.
import { join } from "node:path";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { type Turn, takeTurn } from "../../base/host-turn.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { findNativeProblem } from "../../base/native-problem.ts";
import { pause } from "../../base/pause.ts";
import type { SwarmDns } from "./dns/swarm-dns.ts";
import type { HostEncryption } from "./encryption/host-encryption.ts";
import { driverName, EnginePlugin, type NetworkPorts, pluginDirectory } from "./engine-plugin.ts";
import { hasPreservedSourceIps } from "./host-rules.ts";
import { hasNetworks } from "./namespaces.ts";
import { type NetworkedEngine, registerDriver } from "./networked-engine.ts";
import { probeKernel } from "./probe-kernel.ts";
import type { ProblemReports } from "./problem-reports.ts";

/** How long to wait for the lock before reporting that another swarmd holds it. */
const lockWaitMs: Millis = 1000;
const lockedByOther = "another swarmd on this host manages overlay networks";

export interface HostSetupOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly engine: NetworkedEngine;
  readonly dns: Pick<SwarmDns, "close" | "probe" | "resume">;
  readonly encryption: Pick<HostEncryption, "open">;
  readonly problems: Pick<ProblemReports, "set">;
  readonly signal: AbortSignal;
  /** Called when the node description need not wait for the setup any longer. */
  readonly unblocked: () => void;
  /** Called when `unavailableReason` is set. */
  readonly changed: () => void;
}

/** What a previous swarmd process left on this host. */
export interface PreviousState {
  readonly hadNetworks: boolean;
  /** If true, other nodes are still forwarding traffic with preserved source IPs. */
  readonly preservesSourceIps: boolean;
}

export class HostSetup {
  readonly #options: HostSetupOptions;
  readonly #resumed = Promise.withResolvers<void>();
  #plugin: EnginePlugin | undefined;
  #lock: Turn | undefined;
  #unavailableReason: string | undefined;
  #canPreserveSourceIps = false;

  constructor(options: HostSetupOptions) {
    this.#options = options;
  }

  /** The reason why this host does not support overlay networks. */
  get unavailableReason(): string | undefined {
    return this.#unavailableReason;
  }

  /** Whether this host can preserve source IPs in the routing mesh. */
  get canPreserveSourceIps(): boolean {
    return this.#canPreserveSourceIps;
  }

  /** Resolves when DNS serves the previous swarmd's networks, or cannot do so for now. */
  get namesResumed(): Promise<void> {
    return this.#resumed.promise;
  }

  /** Returns undefined if the host does not support overlay networks. The node then runs without them. */
  async open(ports: NetworkPorts): Promise<PreviousState | undefined> {
    const { changed, dns, log, signal, unblocked } = this.#options;
    // After a restart, delay the description. Reporting no overlay support would release the node's endpoints and
    // interrupt its published ports.
    const hadNetworks = await hasNetworks();
    if (!hadNetworks) unblocked();
    try {
      return await this.#setUp(ports, hadNetworks);
    } catch (error) {
      this.#resumed.resolve();
      const reason = messageOf(error);
      if (!signal.aborted) log.info("overlay networks are unavailable on this node", { reason });
      await this.closeDriver();
      await dns.close({ isUsed: true });
      this.unlock();
      this.#unavailableReason = reason;
      changed();
      return undefined;
    }
  }

  async closeDriver(): Promise<void> {
    await this.#plugin?.close();
  }

  /** Lets another swarmd take over this host's networks. */
  unlock(): void {
    this.#lock?.end();
  }

  async #setUp(ports: NetworkPorts, hadNetworks: boolean): Promise<PreviousState> {
    const { clock, dns, encryption, engine, log, signal } = this.#options;
    this.#requireNativeModule();
    // Resume DNS first, because queries from containers are being held.
    if (hadNetworks && process.getuid?.() === 0) {
      await this.#acquireLock();
      signal.throwIfAborted();
      await dns.resume();
    }
    this.#resumed.resolve();
    const { whyNoSourceIps: reason } = await probeKernel();
    this.#canPreserveSourceIps = reason === undefined;
    if (reason !== undefined) {
      const message =
        "cannot preserve client source IPs in the routing mesh; tasks see a node's address instead";
      log.warn(message, { reason });
    }
    if (this.#lock === undefined) await this.#acquireLock();
    signal.throwIfAborted();
    const preservesSourceIps =
      hadNetworks && this.#canPreserveSourceIps && (await hasPreservedSourceIps());
    await encryption.open();
    this.#plugin = await EnginePlugin.open(join(pluginDirectory, `${driverName}.sock`), ports);
    if (this.#plugin === undefined) throw new Error(lockedByOther);
    if (signal.aborted) await this.#plugin.close();
    await registerDriver(engine, clock, signal);
    await dns.probe();
    return { hadNetworks, preservesSourceIps };
  }

  /** A node that is not root has no overlay networks to lose, and reports that reason instead. */
  #requireNativeModule(): void {
    const problem = process.getuid?.() === 0 ? findNativeProblem() : undefined;
    if (problem === undefined) return;
    this.#options.problems.set("native-module", problem);
    throw new Error("swarmd cannot load its native module: reinstall swarmkit");
  }

  /** Only one swarmd manages a host's networks. Another takes over when that one exits. */
  async #acquireLock(): Promise<void> {
    const { changed, clock, log, signal, unblocked } = this.#options;
    const acquiring = takeTurn("networks", signal);
    const isAcquired = await Promise.race([
      acquiring.then(() => true),
      pause(clock, lockWaitMs, signal).then(() => false),
    ]);
    if (!isAcquired && !signal.aborted) {
      log.info("overlay networks are not available on this node yet", { reason: lockedByOther });
      this.#unavailableReason = lockedByOther;
      this.#resumed.resolve();
      unblocked();
      changed();
    }
    this.#lock = await acquiring;
    this.#unavailableReason = undefined;
  }
}
