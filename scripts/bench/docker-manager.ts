// The manager in a stock dockerd, whose swarm mode is SwarmKit in Go, for comparison with ours: an engine of its own,
// with nothing to do but this.

import { GoEngine } from "../lib/hosts/go-engine.ts";
import { ControlCaller } from "../lib/swarm/control-caller.ts";
import { Control, type ControlClient } from "./control.ts";
import type { Entrance } from "./crowd.ts";
import type { Place } from "./managers.ts";

export interface DockerManager {
  /** With its version. */
  readonly name: string;
  readonly pid: number;
  /** Of its API. */
  readonly socketPath: string;
  readonly control: Control;
  readonly entrance: Entrance;
}

const callTimeoutMs = 60_000;

/**
 * The ingress network gives each node an address. By default it has 254 of them, and each node beyond costs the manager
 * a search in vain at every commit.
 */
const largeNetworks = [
  ...["--default-addr-pool", "10.0.0.0/8"],
  ...["--default-addr-pool-mask-length", "16"],
] as const;

/** Founds a swarm whose manager runs no tasks, runs `measure` on it, and removes every trace. Needs root. */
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

/** Docker's control socket takes nothing else. */
function connectWithTls(socketPath: string): ControlClient {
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
