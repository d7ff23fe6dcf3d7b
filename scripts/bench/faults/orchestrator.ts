// What the fault matrix needs from each system.
import type { ContainerHosts } from "../../lib/hosts/container-hosts.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";

export const systems = ["swarmd", "docker", "nomad"] as const;
export type System = (typeof systems)[number];

export interface Members {
  readonly hosts: ContainerHosts;
  /** A single manager runs no tasks. */
  readonly managers: readonly [GoEngine, ...GoEngine[]];
  readonly workers: readonly GoEngine[];
}

/** Every other setting keeps the system's default. */
export interface Service {
  readonly name: string;
  readonly image: string;
  readonly command: readonly string[];
  readonly replicas: number;
  /** Pins the tasks to this host. */
  readonly host?: GoEngine;
  readonly hostPort?: number;
  /** Only swarmd publishes this port. */
  readonly meshPort?: number;
  /** A directory of the host to bind-mount. */
  readonly bind?: string;
  /** The service whose addresses the tasks look up. */
  readonly upstream?: string;
}

export interface Orchestrator {
  /** The leader when the cluster was formed. */
  readonly leader: GoEngine;
  /** Creates or updates a service, and returns once the change is accepted. */
  deploy(service: Service): Promise<void>;
  remove(name: string): Promise<void>;
  /** Starts an agent that has exited. */
  startAgent(host: GoEngine): Promise<void>;
  powerOn(host: GoEngine): Promise<void>;
  close(): void;
}
