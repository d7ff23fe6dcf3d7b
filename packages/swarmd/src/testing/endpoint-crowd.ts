// Generates the endpoint updates that a node receives in a busy swarm: thousands of endpoints on two networks, with
// tasks starting and stopping.
import { getCodec } from "@swarmkit/proto";
import type {
  CarriedEndpoint,
  DeepPartial,
  EndpointState,
  EndpointsMessage,
} from "@swarmkit/proto/types";
import { namespaceOf } from "../core/network/network-plan.ts";

const nodeCount = 50;
const tasksPerService = 49;
/** One in this many services publishes a port on the routing mesh. */
const servicesPerPort = 10;

/** The endpoints on a node's networks. The count is rounded up to a whole number of services. */
export class EndpointCrowd {
  readonly #serviceCount: number;
  #index = 0;

  constructor(endpointCount: number) {
    const placesPerService = tasksPerService * (1 + 1 / servicesPerPort);
    this.#serviceCount = Math.ceil((endpointCount - 2 * nodeCount) / placesPerService);
  }

  /** The node that receives the updates. */
  readonly nodeId: string = nodeIdOf(0);

  /** The namespace and address of the DNS server, and the address of a local task that queries it. */
  get nameServer(): {
    readonly namespace: string;
    readonly server: string;
    readonly task: string;
  } {
    const namespace = namespaceOf(networkIdOf("back"));
    return { namespace, server: "10.1.127.1", task: "10.1.0.2" };
  }

  /** Returns the complete state, as sent at the start of a stream. */
  whole(): EndpointsMessage {
    const networks = ["ingress", "back"].map((name, number) => ({
      id: networkIdOf(name),
      name,
      ingress: name === "ingress",
      subnets: [{ subnet: `10.${number}.0.0/17`, vxlanId: 4096 + number }],
    }));
    const nodes = range(nodeCount).flatMap((node) =>
      networks.map(({ id }, network) =>
        getCodec("CarriedEndpoint").create({
          id: `${nodeIdOf(node)}.${id}`,
          networkId: id,
          nodeId: nodeIdOf(node),
          address: `10.${network}.127.${node + 1}/17`,
          nodeAddress: nodeAddressOf(node),
          takesCallers: true,
        }),
      ),
    );
    const tasks = range(this.#serviceCount).flatMap((service) =>
      range(tasksPerService).flatMap((task) => placesOf(service, task, "ACTIVE")),
    );
    const services = range(this.#serviceCount).map((service) => ({
      id: `service${service}`,
      name: `web-${service}`,
      places: [{ networkId: networkIdOf("back"), virtualAddress: `10.1.126.${service + 1}/17` }],
      ports: isPublished(service)
        ? [{ publishedPort: 8000 + service, targetPort: 80, protocol: "TCP" as const }]
        : [],
    }));
    const endpoints = [...nodes, ...tasks];
    return this.#tell({ isComplete: true, networks, endpoints, services });
  }

  /** Drains the next task of a published service and reactivates the previous one. */
  change(count: number): { readonly taskId: string; readonly message: EndpointsMessage } {
    const taskOf = (number: number): number => (number + tasksPerService) % tasksPerService;
    const places = [
      ...placesOf(0, taskOf(count - 1), "ACTIVE"),
      ...placesOf(0, taskOf(count), "DRAINING"),
    ];
    return { taskId: taskIdOf(0, taskOf(count)), message: this.#tell({ endpoints: places }) };
  }

  #tell(init: DeepPartial<EndpointsMessage>): EndpointsMessage {
    this.#index += 1;
    return getCodec("EndpointsMessage").create({ index: this.#index, ...init });
  }
}

function placesOf(service: number, task: number, state: EndpointState): readonly CarriedEndpoint[] {
  const number = service * tasksPerService + task;
  const names = isPublished(service) ? ["ingress", "back"] : ["back"];
  return names.map((name) => {
    const [network, networkId] = [name === "ingress" ? 0 : 1, networkIdOf(name)];
    return getCodec("CarriedEndpoint").create({
      id: `${taskIdOf(service, task)}.${networkId}`,
      networkId,
      state,
      address: `10.${network}.${Math.floor(number / 250)}.${(number % 250) + 2}/17`,
      nodeId: nodeIdOf(task),
      nodeAddress: nodeAddressOf(task),
      taskId: taskIdOf(service, task),
      taskName: `web-${service}.${task + 1}`,
      serviceId: `service${service}`,
    });
  });
}

const range = (count: number): readonly number[] => Array.from({ length: count }, (_, n) => n);
const nodeIdOf = (node: number): string => `node${node}`;
const nodeAddressOf = (node: number): string => `192.0.2.${node + 1}`;
const taskIdOf = (service: number, task: number): string => `task${service}-${task}`;
const isPublished = (service: number): boolean => service % servicesPerPort === 0;

/** Returns a full-length ID, because interface and namespace names are derived from it. */
function networkIdOf(name: string): string {
  return name.padEnd(25, "0");
}
