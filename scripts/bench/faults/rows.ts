// The faults of the matrix. docs/benchmarks-faults.md describes each row.
import { type Disk, hangMount } from "../../lib/hosts/faults/disk-faults.ts";
import type { Lift } from "../../lib/hosts/faults/fault.ts";
import {
  cutControlPath,
  cutDataPath,
  disconnect,
  flushFirewall,
  resetRouting,
} from "../../lib/hosts/faults/network-faults.ts";
import {
  breakRuntime,
  limitMemory,
  readPeakMemoryMib,
  restartEngine,
  stopAgent,
  stopEngine,
  suspend,
} from "../../lib/hosts/faults/process-faults.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { toServer } from "./application.ts";
import { oldImages } from "./old-images.ts";
import type { Row, Scene } from "./trial.ts";

const hostMemoryMib = 512;
const noAgent = { docker: "its agent is dockerd; see the engine rows" };
const everyHost = ["leader", "follower", "bystander", "worker"] as const;

export const rows: readonly Row[] = [
  {
    name: "engine-stopped",
    inject: async (scene) => scene.hold(await stopEngine(doom(scene, scene.worker))),
  },
  {
    name: "engine-crash",
    holdSeconds: 0,
    inject: (scene) => restartEngine(doom(scene, scene.worker), "SIGKILL"),
  },
  {
    name: "live-restore",
    holdSeconds: 0,
    hasLiveRestore: true,
    notFor: { docker: "swarm mode refuses live-restore" },
    inject: async ({ worker, at }) => {
      await restartEngine(worker, "SIGKILL");
      await at(25);
      await restartEngine(worker);
    },
  },
  {
    name: "engine-hung",
    sick: ["worker", "follower"],
    inject: async (scene) => {
      scene.hold(await suspend(scene.worker, "dockerd"));
      scene.hold(await suspend(scene.follower, "containerd"));
      await scene.at(5);
      crashTask(scene, scene.worker);
      crashTask(scene, scene.follower);
    },
  },
  { name: "disk-full", hasDisks: true, inject: (scene) => exhaust(scene, (disk) => disk.fill()) },
  {
    name: "no-inodes",
    hasDisks: true,
    inject: (scene) => exhaust(scene, (disk) => disk.exhaustInodes()),
  },
  {
    name: "disk-read-only",
    hasDisks: true,
    inject: async (scene) => {
      const disks = scene.disksOf(scene.worker);
      for (const disk of disks) await disk.abort();
      scene.hold(async () => {
        await powerOff(scene, scene.worker);
        for (const disk of disks.toReversed()) await disk.unmount();
        for (const disk of disks) await disk.repair();
        await scene.orchestrator.powerOn(scene.worker);
      });
      crashTask(scene, scene.worker);
    },
  },
  {
    name: "starts-fail",
    inject: async (scene) => {
      scene.hold(await breakRuntime(scene.worker));
      crashTask(scene, scene.worker);
    },
  },
  oldImages,
  {
    name: "agent-frozen",
    notFor: noAgent,
    inject: async ({ worker, orchestrator, hold, at, holdSeconds }) => {
      hold(await suspend(worker, "agent"));
      await at(holdSeconds / 2);
      await stopAgent(worker, "SIGKILL");
      hold(() => orchestrator.startAgent(worker));
    },
  },
  {
    name: "agent-restart",
    holdSeconds: 0,
    notFor: noAgent,
    inject: async ({ worker, orchestrator }) => {
      await stopAgent(worker, "SIGTERM");
      await orchestrator.startAgent(worker);
    },
  },
  {
    name: "data-path-cut",
    notFor: { nomad: "it has no overlay network" },
    inject: async ({ worker, hold }) => hold(await cutDataPath(worker)),
  },
  {
    name: "control-path-cut",
    inject: async ({ worker, hold }) => hold(await cutControlPath(worker)),
  },
  {
    name: "manager-partition",
    sick: ["leader", "follower"],
    inject: async ({ leader, follower, hold, at, holdSeconds }) => {
      hold(await cutControlPath(follower, leader));
      await at(holdSeconds / 2);
      hold(await cutControlPath(leader, follower));
    },
  },
  {
    name: "control-outage",
    sick: ["leader"],
    holdSeconds: 120,
    hasOneManager: true,
    inject: async ({ leader, hold }) => hold(await cutControlPath(leader)),
  },
  { name: "flapping-7s", inject: (scene) => flap(scene, 7) },
  { name: "flapping-22s", inject: (scene) => flap(scene, 22) },
  {
    name: "leader-disk-hung",
    sick: ["leader"],
    holdSeconds: 75,
    hasDisks: true,
    inject: async ({ leader, disksOf, hold, orchestrator, application }) => {
      const [, state] = disksOf(leader);
      hold(await state.freeze());
      // The leader notices only when it writes. The request itself may hang or fail.
      orchestrator.deploy(toServer("write", application.image, 0)).catch(() => {});
    },
  },
  {
    name: "no-quorum",
    sick: ["leader", "follower", "worker"],
    inject: async (scene) => {
      scene.hold(await cutControlPath(scene.leader));
      scene.hold(await cutControlPath(scene.follower));
      crashTask(scene, scene.bystander);
      await powerOff(scene, scene.worker);
      await scene.orchestrator.powerOn(scene.worker);
    },
  },
  {
    name: "cold-start",
    sick: everyHost,
    holdSeconds: 0,
    inject: async (scene) => {
      await Promise.all(everyHost.map((part) => powerOff(scene, scene[part])));
      const boots = everyHost.toReversed().map(async (part, index) => {
        await scene.at(5 * (index + 1));
        await scene.orchestrator.powerOn(scene[part]);
      });
      // No host may still be booting when a failure destroys the lab.
      await Promise.allSettled(boots);
      await Promise.all(boots);
    },
  },
  {
    name: "firewall-flushed",
    callsOutside: true,
    inject: async (scene) => {
      const restart = await flushFirewall(scene.worker);
      scene.hold(async () => {
        doom(scene, scene.worker);
        await restart();
      });
    },
  },
  {
    name: "routing-reset",
    callsOutside: true,
    inject: async ({ worker, hold }) => hold(await resetRouting(worker)),
  },
  {
    name: "mount-hung",
    // Outlasts the timeout of a start.
    holdSeconds: 150,
    inject: async (scene) => {
      scene.hold(await hangMount(scene.worker, scene.application.shared));
      crashTask(scene, scene.worker);
    },
  },
  {
    name: "memory-exhausted",
    inject: async ({ worker, hold, orchestrator, application: { image }, notes }) => {
      hold(await limitMemory(worker, hostMemoryMib));
      const command = [
        "dd",
        "if=/dev/zero",
        "of=/dev/null",
        `bs=${hostMemoryMib + 128}M`,
        "count=1",
      ];
      await orchestrator.deploy({ name: "hog", image, command, replicas: 1, host: worker });
      hold(async () => {
        notes.push(`peak memory ${readPeakMemoryMib(worker)} of ${hostMemoryMib} MiB`);
        await orchestrator.remove("hog");
      });
    },
  },
];

/** Declares that the fault ends every task on the host. */
function doom({ observer }: Scene, host: GoEngine): GoEngine {
  observer.doom((task) => task.host === host);
  return host;
}

function crashTask({ observer }: Scene, host: GoEngine): void {
  const tasks = observer.doom((task) => task.host === host && task.service === "web");
  if (tasks.length === 0) throw new Error(`${host.name} has no task of web to crash`);
  for (const { pid } of tasks) process.kill(pid, "SIGKILL");
}

async function powerOff(scene: Scene, host: GoEngine): Promise<void> {
  await scene.hosts.lose(doom(scene, host).name);
}

async function exhaust(scene: Scene, fill: (disk: Disk) => Promise<Lift>): Promise<void> {
  for (const disk of scene.disksOf(scene.worker)) scene.hold(await fill(disk));
  crashTask(scene, scene.worker);
}

async function flap({ worker, at, holdSeconds }: Scene, offSeconds: number): Promise<void> {
  const onSeconds = 8;
  for (let start = 0; start < holdSeconds; start += offSeconds + onSeconds) {
    await at(start);
    const reconnect = await disconnect(worker);
    await at(start + offSeconds).finally(reconnect);
  }
}
