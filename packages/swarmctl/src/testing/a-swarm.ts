import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Node, Service, Task } from "@swarmkit/proto/types";
import type { Swarm } from "../top/swarm.ts";

interface SwarmParts {
  readonly nodes?: readonly DeepPartial<Node>[];
  readonly services?: readonly DeepPartial<Service>[];
  readonly tasks?: readonly DeepPartial<Task>[];
}

/** Builds objects as a manager would return them, with all defaults filled in. */
export function aSwarm({ nodes = [], services = [], tasks = [] }: SwarmParts): Swarm {
  const [node, service, task] = [getCodec("Node"), getCodec("Service"), getCodec("Task")];
  return {
    nodes: nodes.map((parts) => node.decode(node.encode(node.create(parts)))),
    services: services.map((parts) => service.decode(service.encode(service.create(parts)))),
    tasks: tasks.map((parts) => task.decode(task.encode(task.create(parts)))),
  };
}
