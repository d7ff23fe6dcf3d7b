import { getCodec } from "@swarmkit/proto";
import type { ListedSwarm } from "../ui/model/store.ts";
import type { Objects } from "./fake-cluster.ts";

export function toListedSwarm({ nodes = [], services = [], tasks = [] }: Objects): ListedSwarm {
  return {
    nodes: nodes.map((node) => getCodec("Node").create(node)),
    services: services.map((service) => getCodec("Service").create(service)),
    tasks: tasks.map((task) => getCodec("Task").create(task)),
  };
}
