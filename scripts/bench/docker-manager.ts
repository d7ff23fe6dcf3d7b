// Runs the manager of a stock dockerd (Go SwarmKit) on a dedicated engine, as a baseline for swarmd.

import { GoEngine } from "../lib/hosts/go-engine.ts";
import { ControlCaller } from "../lib/swarm/control-caller.ts";
import { Control, type ControlClient } from "./control.ts";
import type { Place } from "./managers.ts";
import type { Entrance } from "./scale/crowd.ts";

export interface DockerManager {
  /** Includes the version. */
  readonly name: string;
  readonly pid: number;
  /** The Engine API socket. */
  readonly socketPath: string;
  readonly control: Control;
  readonly entrance: Entrance;
}

const callTimeoutMs = 60_000;

/**
 * Each node needs an address in the ingress network, which has only 254 by default. Every additional node would cause a
 * failed address search on each commit.
 */
const largeNetworks = [
  "--default-addr-pool",
  "10.0.0.0/8",
  "--default-addr-pool-mask-length",
  "16",
] as const;

/** Initializes a swarm with a drained manager, runs `measure` on it, and cleans up. Requires root. */
export async function withDockerManager<Result>(
  { parent }: Pick<Place, "parent">,
  measure: (manager: DockerManager) => Promise<Result>,
): Promise<Result> {
  const engine = new GoEngine({ name: "docker-manager", parent });
  let control: Control | undefined;
  try {
    await engine.start();
    await engine.initSwarm(...largeNetworks);
    await engine.docker("node", "update", "--availability", "drain", "docker-manager");
    control = new Control(connectWithTls(engine.controlSocketPath));
    const { pid, launcher } = engine;
    const token = await engine.joinToken("worker");
    const version = await engine.docker("version", "--format", "{{.Server.Version}}");
    return await measure({
      name: `dockerd ${version.trim()}`,
      pid,
      socketPath: engine.socketPath,
      control,
      entrance: { addresses: [`${engine.address}:2377`], token, launcher },
    });
  } finally {
    control?.close();
    await engine.destroy();
  }
}

/** Docker's control socket accepts only TLS connections. */
export function connectWithTls(socketPath: string): ControlClient {
  const caller = new ControlCaller({ socketPath, timeoutMs: callTimeoutMs });
  return {
    call: async (method, request) => {
      const end = await caller.ask(method, request);
      if (end.kind !== "ok") throw new Error(`${method.path}: ${end.kind}: ${end.message}`);
      return end.value as never;
    },
    close: () => caller.close(),
  };
}
