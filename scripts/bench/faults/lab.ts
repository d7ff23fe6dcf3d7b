// Four hosts that run one system, named by the part that they play in a fault.
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { UnpackedEngine } from "../../lib/debian/debian-engine.ts";
import { ContainerHosts, productionHeartbeat } from "../../lib/hosts/container-hosts.ts";
import { Disk } from "../../lib/hosts/faults/disk-faults.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { formNomad } from "./nomad.ts";
import type { Members, Orchestrator, System } from "./orchestrator.ts";
import { formSwarm } from "./swarm.ts";

export interface Programs {
  readonly engine: UnpackedEngine;
  readonly swarmd: string;
}

export interface Layout {
  /** The default is three managers, which also run tasks. */
  readonly hasOneManager?: boolean;
  readonly hasLiveRestore?: boolean;
  readonly hasDisks?: boolean;
}

/** The bystander runs the client's proxy. With one manager, the follower and the bystander are workers. */
export type Part = "leader" | "follower" | "bystander" | "worker";

export interface Lab extends Readonly<Record<Part, GoEngine>> {
  readonly system: System;
  readonly hosts: ContainerHosts;
  readonly orchestrator: Orchestrator;
  /** The hosts that run tasks. */
  readonly runners: readonly GoEngine[];
  disksOf(host: GoEngine): Disks;
}

type Disks = readonly [engine: Disk, state: Disk];

let labCount = 0;

/** Disposing of `cleanup` destroys the lab, even if it failed to start. */
export async function startLab(
  system: System,
  programs: Programs,
  layout: Layout,
  cleanup: AsyncDisposableStack,
): Promise<Lab> {
  const disks = new Map<GoEngine, Disks>();
  labCount += 1;
  const tag = String(labCount).replace(/\d/g, (digit) => "abcdefghij".charAt(Number(digit)));
  const hosts: ContainerHosts = await ContainerHosts.start(tag, [], {
    ...productionHeartbeat,
    ...programs,
    restartsEngines: true,
    files: layout.hasLiveRestore ? { "host-4": { "daemon.json": '{"live-restore":true}' } } : {},
    prepare: async (host) => {
      if (layout.hasDisks) disks.set(host, await mountDisks(system, hosts, host, cleanup));
    },
  });
  cleanup.defer(async () => {
    // A graceful shutdown would wait for leadership transfers.
    await Promise.all(hosts.local.nodes.map((node) => node.stop("SIGKILL")));
    await hosts.destroy();
  });
  const first = await hosts.startEngine("host-1");
  const second = await hosts.startEngine("host-2");
  const third = await hosts.startEngine("host-3");
  const worker = await hosts.startEngine("host-4");
  const members: Members = layout.hasOneManager
    ? { hosts, managers: [first], workers: [second, third, worker] }
    : { hosts, managers: [first, second, third], workers: [worker] };
  const orchestrator = await (system === "nomad"
    ? formNomad(members)
    : formSwarm(members, system === "docker"));
  cleanup.defer(() => orchestrator.close());
  const { leader } = orchestrator;
  return {
    system,
    hosts,
    orchestrator,
    leader,
    follower: leader === second ? first : second,
    bystander: leader === third ? first : third,
    worker,
    runners: layout.hasOneManager ? members.workers : [...hosts.engines.values()],
    disksOf: (host) => {
      const own = disks.get(host);
      if (own === undefined) throw new Error("a disk fault requires a lab with hasDisks");
      return own;
    },
  };
}

async function mountDisks(
  system: System,
  hosts: ContainerHosts,
  host: GoEngine,
  cleanup: AsyncDisposableStack,
): Promise<Disks> {
  const mount = async (path: string, image: string): Promise<Disk> =>
    cleanup.adopt(await Disk.create(path, join(host.path, image)), (disk) => disk.unmount());
  const state = {
    swarmd: join(hosts.local.directory, host.name),
    docker: host.swarmDirectory,
    nomad: join(host.path, "nomad"),
  };
  const engine = await mount(join(host.path, "data"), "engine.img");
  // The newest engine keeps images and layers in containerd's root, which on a real host is on the same disk.
  const images = join(engine.path, "containerd-root");
  mkdirSync(images);
  symlinkSync(images, join(host.path, "containerd"));
  return [engine, await mount(state[system], "state.img")];
}
