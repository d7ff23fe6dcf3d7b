// Calls the Control API through a plain gRPC client, so that measurements exclude swarmctl's startup time.
import {
  type DeepPartial,
  type GetUsageRequest,
  type GetUsageResponse,
  getCodec,
  type PlanChangesResponse,
  type PlannedChange,
  type Service,
  type ServiceSpec,
  services,
  type Task,
} from "../../packages/proto/src/index.ts";
import { replicasMax } from "../../packages/spec/src/replicas.ts";
import { RpcClient } from "../../packages/swarmd/src/shell/grpc/client/client.ts";

const timeoutMs = 60_000;

/** The transport for Control API calls. */
export type ControlClient = Pick<RpcClient, "call" | "close">;

export class Control {
  readonly #client: ControlClient;

  /** Opens a new connection to a control socket, or uses an existing client. */
  constructor(socket: string | ControlClient) {
    this.#client =
      typeof socket === "string" ? new RpcClient(`unix:${socket}`, { kind: "local" }) : socket;
  }

  /** Creates a service and returns its ID. */
  async createService(spec: DeepPartial<ServiceSpec>): Promise<string> {
    const request = getCodec("CreateServiceRequest").create({ spec });
    const { service } = await this.#client.call(services.Control.CreateService, request, {
      timeoutMs,
    });
    if (service === undefined) throw new Error("the CreateService response contains no service");
    return service.id;
  }

  async findService(name: string): Promise<Service> {
    const request = getCodec("ListServicesRequest").create({ filters: { names: [name] } });
    const response = await this.#client.call(services.Control.ListServices, request, { timeoutMs });
    const [service] = response.services;
    if (service === undefined) throw new Error(`there is no service ${name}`);
    return service;
  }

  async updateService({ id, meta }: Service, spec: DeepPartial<ServiceSpec>): Promise<void> {
    const request = getCodec("UpdateServiceRequest").create({
      serviceId: id,
      serviceVersion: meta.version,
      spec,
    });
    await this.#client.call(services.Control.UpdateService, request, { timeoutMs });
  }

  /** Creates an overlay network and returns its ID. */
  async createOverlay(name: string): Promise<string> {
    const spec = { annotations: { name }, driverConfig: { name: "overlay" } };
    const request = getCodec("CreateNetworkRequest").create({ spec });
    const { network } = await this.#client.call(services.Control.CreateNetwork, request, {
      timeoutMs,
    });
    if (network === undefined) throw new Error("the CreateNetwork response contains no network");
    return network.id;
  }

  /** Creates `count` tasks using as few services as the replica limit allows. Returns the service IDs. */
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

  async plan(change: DeepPartial<PlannedChange>): Promise<PlanChangesResponse> {
    const request = getCodec("PlanChangesRequest").create({ changes: [change] });
    return await this.#client.call(services.Placements.PlanChanges, request, { timeoutMs });
  }

  async getUsage(fields: Partial<GetUsageRequest>): Promise<GetUsageResponse> {
    const request = getCodec("GetUsageRequest").create(fields);
    return await this.#client.call(services.Usage.GetUsage, request, { timeoutMs });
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

  /** Returns the number of RUNNING tasks of these services, without listing the tasks. */
  async countRunning(...serviceIds: readonly string[]): Promise<number> {
    const request = getCodec("ListServiceStatusesRequest").create({ services: serviceIds });
    const { statuses } = await this.#client.call(services.Control.ListServiceStatuses, request, {
      timeoutMs,
    });
    return statuses.reduce((sum, { runningTasks }) => sum + runningTasks, 0);
  }

  /** Returns the number of READY nodes. */
  async countReadyNodes(): Promise<number> {
    const request = getCodec("ListNodesRequest").create();
    const { nodes } = await this.#client.call(services.Control.ListNodes, request, { timeoutMs });
    return nodes.filter(({ status }) => status.state === "READY").length;
  }

  /** Makes a no-op call, to measure the fixed cost of an RPC. */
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

  /** Returns the number of PENDING tasks. */
  async countPending(): Promise<number> {
    const request = getCodec("ListTasksRequest").create();
    const { tasks } = await this.#client.call(services.Control.ListTasks, request, { timeoutMs });
    return tasks.filter(({ status }) => status.state === "PENDING").length;
  }

  close(): void {
    this.#client.close();
  }
}
