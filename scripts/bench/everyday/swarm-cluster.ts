// Runs swarmd or Docker's swarm mode. Both receive the same service spec through the same Control API.
import type { DeepPartial, ServiceSpec } from "../../../packages/proto/src/index.ts";
import { ContainerHosts, productionHeartbeat } from "../../lib/hosts/container-hosts.ts";
import { listHostProcesses } from "../../lib/hosts/host-processes.ts";
import { Control } from "../control.ts";
import { connectWithTls } from "../docker-manager.ts";
import {
  type Cluster,
  listRunningHosts,
  monitorNanos,
  revisionLabel,
  until,
  updateParallelism,
  type Workload,
} from "./cluster.ts";

export type Network = "bridge" | "overlay";

export async function startSwarm(
  program: "swarmd" | "Docker",
  network: Network,
  signal: AbortSignal,
  tag: string = `e${program[0]}${network[0]}`.toLowerCase(),
  workerCacheDir?: string,
): Promise<Cluster> {
  const isDocker = program === "Docker";
  const hosts = isDocker
    ? await ContainerHosts.startDocker(tag, ["manager"])
    : await ContainerHosts.start(tag, ["manager"], productionHeartbeat);
  const manager = hosts.engine("manager");
  const control = new Control(
    isDocker ? connectWithTls(manager.controlSocketPath) : hosts.local.manager.controlSocket,
  );
  const addWorker = async (name: string): Promise<void> => {
    if (isDocker) {
      const worker = await hosts.startEngine(name);
      await worker.joinSwarm(`${manager.address}:2377`, await manager.joinToken("worker"));
    } else await hosts.local.startWorker(name, undefined, workerCacheDir);
    const areReady = async (): Promise<boolean> =>
      (await control.countReadyNodes()) === listRunningHosts(hosts).length;
    await until(`the nodes of ${program} to be READY`, signal, areReady);
  };
  try {
    await addWorker("worker");
    const networkIds = network === "overlay" ? [await control.createOverlay("back")] : [];
    return { ...toCluster(hosts, control, networkIds), addWorker };
  } catch (error) {
    control.close();
    await hosts.destroy();
    throw error;
  }
}

function toCluster(
  hosts: ContainerHosts,
  control: Control,
  networkIds: readonly string[],
): Omit<Cluster, "addWorker"> {
  return {
    hosts,
    listProcesses: (role) => listHostProcesses(hosts.engine(role)),
    create: async (workload) => {
      await control.createService(toSpec(workload, networkIds));
    },
    update: async (workload) =>
      await control.updateService(
        await control.findService(workload.name),
        toSpec(workload, networkIds),
      ),
    hasConverged: async ({ name, replicas }) => {
      const { id, updateStatus } = await control.findService(name);
      // The tasks of a lost node keep the last state that it reported.
      const running = (await control.listTasks(id)).filter(
        ({ desiredState, status }) => desiredState === "RUNNING" && status.state === "RUNNING",
      );
      return updateStatus?.state !== "UPDATING" && running.length === replicas;
    },
    remove: async ({ name }) => await control.removeService((await control.findService(name)).id),
    destroy: async () => {
      control.close();
      await hosts.destroy();
    },
  };
}

function toSpec(
  { name, image, replicas, revision, hasDefaultRestart }: Workload,
  networkIds: readonly string[],
): DeepPartial<ServiceSpec> {
  return {
    annotations: { name },
    task: {
      container: { image, labels: { [revisionLabel]: revision } },
      networks: networkIds.map((target) => ({ target })),
      placement: { constraints: ["node.role==worker"] },
      ...(!hasDefaultRestart && { restart: { condition: "ANY", delay: { seconds: 0, nanos: 0 } } }),
    },
    replicated: { replicas },
    update: {
      parallelism: updateParallelism,
      order: "STOP_FIRST",
      monitor: { seconds: 0, nanos: monitorNanos },
    },
    // Docker's virtual IPs require IPVS, which some kernels lack.
    endpoint: { mode: "DNSRR" },
  };
}
