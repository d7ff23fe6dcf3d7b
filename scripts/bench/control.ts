// The manager's control API from a raw gRPC client: no swarmctl start-up in what is measured.
import {
  type DeepPartial,
  getCodec,
  type ServiceSpec,
  services,
  type Task,
} from "../../packages/proto/src/index.ts";
import { replicasMax } from "../../packages/spec/src/replicas.ts";
import { RpcClient } from "../../packages/swarmd/src/shell/grpc/client/client.ts";

const timeoutMs = 60_000;

/** What makes the calls. */
export type ControlClient = Pick<RpcClient, "call" | "close">;

export class Control {
  readonly #client: ControlClient;

  /** A connection of its own to a control socket, or one that was made in another way. */
  constructor(socket: string | ControlClient) {
    this.#client =
      typeof socket === "string" ? new RpcClient(`unix:${socket}`, { kind: "local" }) : socket;
  }

  /** Creates a service and returns its id. */
  async createService(spec: DeepPartial<ServiceSpec>): Promise<string> {
    const request = getCodec("CreateServiceRequest").create({ spec });
    const { service } = await this.#client.call(services.Control.CreateService, request, {
      timeoutMs,
    });
    if (service === undefined) throw new Error("the manager created no service");
    return service.id;
  }

  /** Creates as few services as may have so many tasks, and returns their ids. */
  async createTasks(name: string, count: number): Promise<readonly string[]> {
    const ids: string[] = [];
    for (let left = count; left > 0; left -= replicasMax) {
      const id = await this.createService({
        annotations: { name: `${name}-${ids.length + 1}` },
        task: { container: { image: "none" } },
        replicated: { replicas: Math.min(left, replicasMax) },
      });
      ids.push(id);
    }
    return ids;
  }

  async removeService(serviceId: string): Promise<void> {
    const request = getCodec("RemoveServiceRequest").create({ serviceId });
    await this.#client.call(services.Control.RemoveService, request, { timeoutMs });
  }

  async listTasks(...serviceIds: readonly string[]): Promise<readonly Task[]> {
    const request = getCodec("ListTasksRequest").create({ filters: { serviceIds } });
    const { tasks } = await this.#client.call(services.Control.ListTasks, request, { timeoutMs });
    return tasks;
  }

  /** How many tasks of these services are RUNNING; the manager only counts them. */
  async countRunning(...serviceIds: readonly string[]): Promise<number> {
    const request = getCodec("ListServiceStatusesRequest").create({ services: serviceIds });
    const { statuses } = await this.#client.call(services.Control.ListServiceStatuses, request, {
      timeoutMs,
    });
    return statuses.reduce((sum, { runningTasks }) => sum + runningTasks, 0);
  }

  /** How many nodes are READY. */
  async countReadyNodes(): Promise<number> {
    const request = getCodec("ListNodesRequest").create();
    const { nodes } = await this.#client.call(services.Control.ListNodes, request, { timeoutMs });
    return nodes.filter(({ status }) => status.state === "READY").length;
  }

  /** A call that does nothing: what any call costs. */
  async ping(): Promise<void> {
    const request = getCodec("HealthCheckRequest").create({ service: "ControlAPI" });
    await this.#client.call(services.Health.Check, request, { timeoutMs });
  }

  async countServices(): Promise<number> {
    const request = getCodec("ListServicesRequest").create();
    const { services: found } = await this.#client.call(services.Control.ListServices, request, {
      timeoutMs,
    });
    return found.length;
  }

  /** How many tasks wait for a node. */
  async countPending(): Promise<number> {
    const request = getCodec("ListTasksRequest").create();
    const { tasks } = await this.#client.call(services.Control.ListTasks, request, { timeoutMs });
    return tasks.filter(({ status }) => status.state === "PENDING").length;
  }

  close(): void {
    this.#client.close();
  }
}
