import { hostname } from "node:os";
import { join } from "node:path";
import { systemClock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import { engineSocketOf, type SwarmdFlags } from "../base/swarmd-flags.ts";
import type { SwarmGossip } from "../gossip/swarm-gossip.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import type { ExecutorFactory } from "./choose-executor.ts";
import { DockerExecutor } from "./docker/docker-executor.ts";
import { FakeExecutor } from "./executor/fake.ts";
import type { NetworkedEngine } from "./network/networked-engine.ts";
import { OverlayNetworks } from "./network/overlay-networks.ts";
import { ProcessExecutor } from "./process/process-executor.ts";

/** Returns a factory that creates each executor on demand. */
export function createExecutorFactory(
  flags: SwarmdFlags,
  paths: StatePaths,
  { gossip, log }: { readonly gossip: SwarmGossip; readonly log: Logger },
): ExecutorFactory {
  const clock = systemClock;
  const socketPath = engineSocketOf(flags);
  return {
    docker: () => {
      const overlays = (engine: NetworkedEngine): OverlayNetworks =>
        new OverlayNetworks({ clock, log, engine, gossip });
      return new DockerExecutor({
        socketPath,
        clock,
        log,
        overlays,
        allowed: flags.allowed,
        signatureKeys: flags.signatureKeys,
      });
    },
    process: ({ keepsImagesOut }) =>
      new ProcessExecutor({
        directory: join(paths.worker, "processes"),
        keepsImagesOut,
        clock,
        log,
      }),
    fake: () => new FakeExecutor({ clock, hostname: flags.hostname ?? hostname() }),
  };
}
