// How `up` talks to the swarm: through a manager among its hosts, or through the manager of the current context.
import type { Cluster, ClusterSpec, Network, Node, Service, Task } from "@swarmkit/proto/types";
import { webName } from "@swarmkit/spec/access";
import { gatewayName } from "@swarmkit/spec/gateway";
import { type Policy, withPolicy } from "@swarmkit/spec/policies";
import { CliError } from "../../base/errors.ts";
import { describeRpcError, RpcError } from "../../client/rpc-error.ts";
import { changeCluster } from "../../operations/change-cluster.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findCluster, findNode } from "../../operations/find-object.ts";
import { changeNode } from "../../operations/node/change-node.ts";
import { readTasks, tasksStep } from "../down/down-steps.ts";
import type { DesiredHost, Role } from "../up/desired-host.ts";
import {
  changeNodesStep,
  clusterStep,
  type NodeChange,
  networksStep,
  nodesStep,
  ownServicesStep,
  policyStep,
  servicesStep,
  tokenStep,
} from "../up/steps.ts";
import { readNodes, readObjects } from "../up/swarm-node.ts";
import { HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";

/** The most node changes per script, which must fit in one command-line argument. */
const changesAtOnceMax = 250;

/** Every method throws HostError. */
export interface SwarmAccess {
  /** The name under which failures are reported. */
  readonly name: string;
  loadNodes(): Promise<readonly Node[]>;
  loadTasks(nodeIds: readonly string[]): Promise<readonly Task[]>;
  loadCluster(): Promise<Cluster | undefined>;
  /** The gateway and the web UI, and any service whose name starts like theirs. */
  loadOwnServices(): Promise<readonly Service[]>;
  loadServices(): Promise<readonly Service[]>;
  loadNetworks(): Promise<readonly Network[]>;
  loadToken(role: Role): Promise<string>;
  setPolicy<T>(policy: Policy<T>, value: T): Promise<void>;
  changeNodes(changes: readonly NodeChange[]): Promise<void>;
}

/** Uses the first of these hosts that responds as a manager. */
export class ManagerHosts implements SwarmAccess {
  readonly #runner: HostRunner;
  readonly #hosts: readonly DesiredHost[];
  #current: DesiredHost;

  constructor(runner: HostRunner, first: DesiredHost, others: readonly DesiredHost[]) {
    this.#runner = runner;
    this.#hosts = [first, ...others];
    this.#current = first;
  }

  get name(): string {
    return this.#current.name;
  }

  async loadNodes(): Promise<readonly Node[]> {
    let firstError: HostError | undefined;
    for (const host of new Set([this.#current, ...this.#hosts])) {
      try {
        const nodes = readNodes(await this.#runner.run(host, "list nodes", nodesStep));
        if (nodes.length === 0) continue;
        this.#current = host;
        return nodes;
      } catch (error) {
        if (!(error instanceof HostError)) throw error;
        firstError ??= error;
      }
    }
    const remedy = "run 'swarmctl node ls' on that host";
    throw (
      firstError ?? new HostError({ what: "cannot list nodes", why: "the list is empty", remedy })
    );
  }

  async loadTasks(nodeIds: readonly string[]): Promise<readonly Task[]> {
    // Finds a manager that responds.
    await this.loadNodes();
    return readTasks(await this.#runner.run(this.#current, "list tasks", tasksStep(nodeIds)));
  }

  async loadCluster(): Promise<Cluster | undefined> {
    await this.loadNodes();
    return readObjects<Cluster>(await this.#runner.run(this.#current, "check", clusterStep))[0];
  }

  async loadOwnServices(): Promise<readonly Service[]> {
    return readObjects(await this.#runner.run(this.#current, "check", ownServicesStep));
  }

  async loadServices(): Promise<readonly Service[]> {
    return readObjects(await this.#runner.run(this.#current, "check", servicesStep));
  }

  async loadNetworks(): Promise<readonly Network[]> {
    return readObjects(await this.#runner.run(this.#current, "check", networksStep));
  }

  async setPolicy<T>(policy: Policy<T>, value: T): Promise<void> {
    await this.#runner.run(this.#current, `set --${policy.name}`, policyStep(policy, value));
  }

  async loadToken(role: Role): Promise<string> {
    const output = await this.#runner.run(this.#current, "read the join token", tokenStep(role));
    return /^SWMTKN-.*$/m.exec(output)?.[0] ?? "";
  }

  async changeNodes(changes: readonly NodeChange[]): Promise<void> {
    for (let index = 0; index < changes.length; index += changesAtOnceMax) {
      const step = changeNodesStep(changes.slice(index, index + changesAtOnceMax));
      await this.#runner.run(this.#current, "update nodes", step);
    }
  }
}

/** Uses the control API, so it needs no more privileges on the manager than any other command. */
export class ContextManager implements SwarmAccess {
  readonly name: string;
  readonly #context: CommandContext;

  constructor(context: CommandContext, name: string) {
    this.#context = context;
    this.name = name;
  }

  async loadSwarmId(): Promise<string> {
    return (await this.loadCluster())?.id ?? "";
  }

  async loadCluster(): Promise<Cluster | undefined> {
    return (await toHostError(this.#context.client.call("ListClusters", {}))).clusters[0];
  }

  async loadOwnServices(): Promise<readonly Service[]> {
    const filters = { names: [gatewayName, webName] };
    return (await toHostError(this.#context.client.call("ListServices", { filters }))).services;
  }

  async loadServices(): Promise<readonly Service[]> {
    return (await toHostError(this.#context.client.call("ListServices", {}))).services;
  }

  async loadNetworks(): Promise<readonly Network[]> {
    return (await toHostError(this.#context.client.call("ListNetworks", {}))).networks;
  }

  async loadNodes(): Promise<readonly Node[]> {
    return (await toHostError(this.#context.client.call("ListNodes", {}))).nodes;
  }

  async loadTasks(nodeIds: readonly string[]): Promise<readonly Task[]> {
    const call = this.#context.client.call("ListTasks", { filters: { nodeIds } });
    return (await toHostError(call)).tasks;
  }

  async setPolicy<T>(policy: Policy<T>, value: T): Promise<void> {
    const cluster = await toHostError(findCluster(this.#context, undefined));
    const change = (spec: ClusterSpec): ClusterSpec => withPolicy(spec, policy, value);
    await toHostError(changeCluster(this.#context, cluster, { change }));
  }

  async loadToken(role: Role): Promise<string> {
    return (await this.loadCluster())?.rootCa.joinTokens[role] ?? "";
  }

  async changeNodes(changes: readonly NodeChange[]): Promise<void> {
    for (const { nodeId, role, labels } of changes) {
      const node = await toHostError(findNode(this.#context, nodeId));
      await toHostError(
        changeNode(this.#context, node, ({ annotations }) => ({
          annotations: {
            ...annotations,
            labels: { ...annotations.labels, ...Object.fromEntries(labels) },
          },
          ...(role !== undefined && { desiredRole: role === "manager" ? "MANAGER" : "WORKER" }),
        })),
      );
    }
  }
}

/** Converts the errors of a control API call. */
export async function toHostError<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    const known = error instanceof RpcError ? describeRpcError(error, "a request") : error;
    throw known instanceof CliError && known.kind !== "interrupted"
      ? new HostError(known.parts)
      : known;
  }
}
