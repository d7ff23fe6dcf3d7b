// Runs the same tasks on Docker's agent and ours, and compares the resulting containers.
import type { DeepPartial, ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { ensureTestImage } from "../../../scripts/lib/images/test-image.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { type DockerWorld, images } from "../docker/docker-world.ts";
import {
  type ComparedTask,
  comparedTasks,
  imageWithVolumes,
  nodeNetwork,
  type References,
} from "../specs/compared-tasks.ts";
import { compareSettings, type Difference, findDifferences } from "./container-differences.ts";

const callTimeoutMs = 10_000;

export interface ContainerComparison {
  /** How many pairs of containers were compared. */
  readonly tasks: number;
  /** `left` is the value in Docker's container. */
  readonly differences: readonly (Difference & { readonly task: string })[];
  /** Settings that Docker's manager dropped, so neither agent received them. */
  readonly unknown: readonly string[];
}

/** Runs every task once on each node, compares the containers and removes them. */
export async function compareContainers(world: DockerWorld): Promise<ContainerComparison> {
  await prepareEngines(world);
  const socketPath = world.manager.controlSocketPath;
  const caller = new ControlCaller({ socketPath, timeoutMs: callTimeoutMs });
  try {
    const references = await createReferences(caller);
    const tasks = Object.entries(comparedTasks(references));
    const unknown = new Set<string>();
    for (const [index, [, task]] of tasks.entries()) {
      const spec = toService(nameOf(index), task);
      const { service } = await caller.must("CreateService", { spec });
      const lost = compareSettings("", spec.task, service?.spec.task);
      for (const { setting, right } of lost) if (right === undefined) unknown.add(setting);
    }
    const differences: (Difference & { readonly task: string })[] = [];
    for (const [index, [task]] of tasks.entries()) {
      const [theirs, ours] = await world.untilOnBoth(nameOf(index));
      for (const difference of findDifferences(theirs, ours)) {
        differences.push({ task, ...difference });
      }
    }
    await world.clear();
    return { tasks: tasks.length, differences, unknown: [...unknown] };
  } finally {
    caller.close();
  }
}

function nameOf(index: number): string {
  return `compared-${index}`;
}

async function prepareEngines({ manager, engine }: DockerWorld): Promise<void> {
  for (const each of [manager, engine]) {
    await ensureTestImage(each.socketPath, images[0]);
    await ensureTestImage(each.socketPath, imageWithVolumes, ["VOLUME /declared /taken"]);
    await each.docker("network", "create", "--config-only", "--subnet", "10.99.0.0/24", "settings");
  }
  const scope = ["--scope", "swarm", "--config-from", "settings"];
  await manager.docker("network", "create", "--driver", "bridge", ...scope, nodeNetwork);
}

async function createReferences(caller: ControlCaller): Promise<References> {
  const data = Buffer.from("hush");
  const toSpec = (name: string) => ({ spec: { annotations: { name }, data } });
  const { secret } = await caller.must("CreateSecret", toSpec("secret"));
  const { config } = await caller.must("CreateConfig", toSpec("config"));
  const { networks } = await caller.must("ListNetworks", {});
  return {
    secretId: secret?.id ?? "",
    configId: config?.id ?? "",
    networkIds: new Map(networks.map(({ id, spec }) => [spec.annotations.name, id])),
  };
}

function toService(
  name: string,
  { container, ports = [], ...task }: ComparedTask,
): DeepPartial<ServiceSpec> {
  return {
    annotations: { name, labels: { tier: "front" } },
    global: {},
    endpoint: { ports },
    task: { ...task, container: { image: images[0], ...container } },
  };
}
