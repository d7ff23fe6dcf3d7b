// The Docker Engine operations that overlay networks need, and the maintenance that keeps the engine consistent with
// the kernel.
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { ExecutorError } from "../executor/port.ts";
import { driverName } from "./engine-plugin.ts";

const retryDelayMs: Millis = 1000;

/** Endpoints whose container has lost its network interface, or had none at the last check. */
export interface LostEndpoints {
  readonly driver: string;
  readonly addresses: readonly string[];
  /** Checks again, because reconnecting interrupts a container's network for seconds. */
  readonly isLost: (address: string) => Promise<boolean>;
}

/** The local Docker Engine. It must not be called while it is waiting for a response from the network driver. */
export interface NetworkedEngine {
  readonly socketPath: string;
  /** Makes the engine look for the driver of this name. Rejects when it finds none, or does not respond. */
  findDriver(name: string): Promise<void>;
  /** Removes the networks of this driver that two calls in a row have found without a container. */
  removeUnused(driver: string): Promise<void>;
  /** Reconnects running containers to networks in which they have lost their interfaces, and returns their addresses. */
  reconnect(endpoints: LostEndpoints): Promise<readonly string[]>;
  /** The addresses at which the host reaches the containers of tasks, by task id. */
  readHostAddresses(): Promise<ReadonlyMap<string, string>>;
  /** The paths of the running containers' network namespaces. */
  listSandboxes(): AsyncIterable<string>;
  /** The DNS names of the container that has an endpoint. Undefined until it has joined the network. */
  readContainerNames(network: string, endpointId: string): Promise<readonly string[] | undefined>;
}

/** Resolves when the engine has found the driver. Waits for an engine that is not running or whose disk is full. */
export async function registerDriver(
  engine: Pick<NetworkedEngine, "findDriver">,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      return await engine.findDriver(driverName);
    } catch (error) {
      if (!isTemporary(error)) throw error;
      await pause(clock, retryDelayMs, signal);
    }
  }
}

function isTemporary(error: unknown): boolean {
  // The engine reports a full disk only in the message.
  const isDiskFull = /no space left on device|disk quota exceeded/.test(String(error));
  return isDiskFull || (error instanceof ExecutorError && error.retryable);
}

/** Removes unused networks and restores lost interfaces. After a failure the next periodic check tries again. */
export async function repairEngine(
  engine: NetworkedEngine,
  lost: Omit<LostEndpoints, "driver">,
  log: Logger,
): Promise<void> {
  try {
    await engine.removeUnused(driverName);
    if (lost.addresses.length === 0) return;
    const addresses = await engine.reconnect({ ...lost, driver: driverName });
    if (addresses.length === 0) return;
    log.warn("restored the missing network interfaces of containers", { addresses });
  } catch (error) {
    log.info("cannot clean up the Docker Engine's networks", { reason: messageOf(error) });
  }
}
