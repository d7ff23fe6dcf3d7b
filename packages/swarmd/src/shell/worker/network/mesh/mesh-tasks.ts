// Probes local tasks in the routing mesh for source IP preservation: finds the address at which the host reaches each
// container, and checks that it replies to external clients on that path.

import { once } from "node:events";
import type { Task } from "@swarmkit/proto/types";
import { formatSubnet, parseSubnet } from "@swarmkit/spec";
import type { NetworkProblem } from "@swarmkit/spec/overlay";
import { isEqual } from "../../../../core/lib/equal.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import type { MeshPlan } from "../../../../core/network/mesh.ts";
import { meshLink, meshMarks, probeAddress } from "../../../../core/network/mesh-rules.ts";
import type { OwnTasks } from "../../../../core/network/mesh-source-ip.ts";
import { namespaceOf } from "../../../../core/network/network-plan.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { hasTable, namespacePath, readKernel } from "../kernel-tools.ts";
import { connectInside } from "../namespace-sockets.ts";
import type { ShownAddresses } from "../namespaces.ts";
import { isNetAdmin } from "../net-admin.ts";
import type { ProblemReports } from "../problem-reports.ts";
import { restoreClientAddresses } from "../stale-flows.ts";

/** Matches the names of the engine's bridge interfaces. */
const engineBridge = /^(docker0|docker_gwbridge|br-[0-9a-f]{12})$/;
/** The discard port, which is rarely used. */
const probePort = 9;
const answerMsMax: Millis = 2000;
/** Nothing announces a change inside a container, so every twentieth periodic check probes anyway. */
const skippedChecksMax = 19;
const problemKey = "source-ip";
const sourceIpLost =
  "tasks see a node's address instead of the client's source IP on published ports";
const acceptedMark = `${meshMarks.throughHost}/${meshMarks.throughHost}`;
/** No rule in another table can override a drop in Docker's, so only the engine's own setting helps. */
const droppedByEngine: NetworkProblem = {
  why: `${sourceIpLost}: Docker's nftables firewall backend drops traffic from the routing mesh to containers`,
  remedy: `add "bridge-accept-fwmark": "${acceptedMark}" to /etc/docker/daemon.json, then restart Docker`,
  affectsPaths: false,
};
const droppedByFirewall: NetworkProblem = {
  why: `${sourceIpLost}: a firewall on the host or in a container drops swarmd's probe`,
  remedy: `allow forwarding from ${meshLink.host.iface} to docker_gwbridge, and TCP from ${probeAddress} to port ${probePort} of the tasks named in swarmd's log`,
  affectsPaths: false,
};

export interface MeshTasksOptions {
  readonly log: Logger;
  readonly problems: ProblemReports;
  /** Returns the address at which the host reaches each task's container, by task ID. */
  readonly readHostAddresses: () => Promise<ReadonlyMap<string, string>>;
  /** Returns the current routing mesh plan. */
  readonly plan: () => MeshPlan | undefined;
  /** Called when the kernel may lag behind the plan. Resolves when it has been updated. */
  readonly changed: () => Promise<void>;
}

export class MeshTasks {
  readonly #options: MeshTasksOptions;
  #own: OwnTasks = { hostAddresses: new Map(), answering: new Set(), hostSubnets: [] };
  /** IDs of the tasks that receive traffic from the routing mesh. */
  #noted: ReadonlySet<string> = new Set();
  /** IDs of the tasks that did not answer the last probe. */
  #silent: ReadonlySet<string> = new Set();
  /** IDs of the tasks that may change their own routes and firewall. */
  readonly #netAdmins = new Set<string>();
  #skippedChecks = 0;
  #hasRunContainer = false;
  #hasFailed = false;
  #isLooking = false;
  #isStale = false;

  constructor(options: MeshTasksOptions) {
    this.#options = options;
  }

  get own(): OwnTasks {
    return this.#own;
  }

  /** Called after each periodic check. Probes again if the result could differ. */
  checked(isHostUnchanged: boolean): void {
    this.#skippedChecks += 1;
    if (!isHostUnchanged || this.#isUnsettled || this.#skippedChecks > skippedChecksMax)
      this.#look();
  }

  get #isUnsettled(): boolean {
    const mayChange = (id: string): boolean =>
      this.#netAdmins.has(id) || !this.#own.answering.has(id);
    return this.#hasFailed || [...this.#noted].some(mayChange);
  }

  taskAdded(task: Task): void {
    if (isNetAdmin(task)) this.#netAdmins.add(task.id);
  }

  /** The engine creates its gateway bridge, whose subnet the mesh must know, for the first container on an overlay network. */
  taskChanged({ networks, status }: Task): void {
    if (this.#hasRunContainer || status.state !== "RUNNING" || networks.length === 0) return;
    this.#hasRunContainer = true;
    this.#look();
  }

  taskGone(taskId: string): void {
    this.#netAdmins.delete(taskId);
  }

  /** Probes again if any of these tasks is new. */
  note(taskIds: readonly string[]): void {
    const isNew = taskIds.some((id) => !this.#noted.has(id));
    this.#noted = new Set(taskIds);
    if (isNew) this.#look();
  }

  /** Probes all tasks. */
  #look(): void {
    this.#skippedChecks = 0;
    this.#isStale = true;
    if (!this.#isLooking) void this.#work();
  }

  /** Called when the container with this address has left. Its host address may be reused soon. */
  forget(address: string): void {
    const here = this.#options.plan()?.sourceIp?.here ?? [];
    const gone = here.find((task) => task.address === address);
    if (gone === undefined) return;
    const hostAddresses = new Map(this.#own.hostAddresses);
    hostAddresses.delete(gone.taskId);
    void this.#set({ ...this.#own, hostAddresses });
  }

  /** Reads the host's subnets and the containers' addresses, without probing any task. */
  async readHost(): Promise<void> {
    const hostSubnets = await readHostSubnets();
    const hostAddresses = await this.#options.readHostAddresses();
    await this.#set({ ...this.#own, hostAddresses, hostSubnets });
  }

  async #work(): Promise<void> {
    this.#isLooking = true;
    while (this.#isStale) {
      this.#isStale = false;
      try {
        await this.readHost();
        await this.#ask();
        this.#hasFailed = false;
      } catch (error) {
        this.#hasFailed = true;
        // The engine may be down. The previous results stay in effect until the next probe.
        this.#options.log.debug("cannot probe this node's tasks in the routing mesh", {
          reason: messageOf(error),
        });
      }
    }
    this.#isLooking = false;
  }

  async #ask(): Promise<void> {
    const plan = this.#options.plan();
    const here = plan?.sourceIp?.here ?? [];
    // If a task's address was known before it joined the mesh, nothing has waited for its route yet.
    if (here.some(({ isAnswering }) => !isAnswering)) await this.#options.changed();
    const namespace = namespaceOf(plan?.networkId ?? "");
    const answered = await askTasks(
      namespace,
      here.map(({ address }) => address),
    );
    const silent = here.filter(({ address }) => !answered.has(address));
    const answering = here.filter(({ address }) => answered.has(address));
    await this.#set({ ...this.#own, answering: new Set(answering.map(({ taskId }) => taskId)) });
    await this.#report(silent.map(({ taskId }) => taskId));
    const served = new Set(
      plan?.ports.flatMap((port) => (port.protocol === "udp" ? port.tasks : [])),
    );
    const fresh = answering.filter(
      ({ address, isAnswering }) => !isAnswering && served.has(address),
    );
    const addresses = fresh.map(({ address }) => address);
    await restoreClientAddresses(addresses, plan?.sourceIp?.ambiguous ?? [], { namespace });
  }

  /** A task that stops during a probe also fails it, so only tasks that fail twice are reported. */
  async #report(silentIds: readonly string[]): Promise<void> {
    const { log, problems } = this.#options;
    const before = this.#silent;
    this.#silent = new Set(silentIds);
    if (!silentIds.some((id) => before.has(id))) problems.clear(problemKey);
    if (silentIds.length === 0) return;
    const problem = (await hasTable("ip docker-bridges")) ? droppedByEngine : droppedByFirewall;
    for (const task of silentIds) {
      if (!before.has(task)) continue;
      problems.set(problemKey, problem);
      log.warn(problem.why, { task, remedy: problem.remedy });
    }
  }

  async #set(own: OwnTasks): Promise<void> {
    if (isEqual(toPlain(own), toPlain(this.#own))) return;
    const { changed, plan } = this.#options;
    const before = plan();
    this.#own = own;
    // The addresses of tasks outside the mesh need no work in the kernel.
    if (!isEqual(before, plan())) await changed();
  }
}

function toPlain({ answering, hostAddresses, hostSubnets }: OwnTasks): readonly unknown[] {
  return [[...answering].sort(), [...hostAddresses].sort(), hostSubnets];
}

/** This host's own addresses, and the subnets of its containers. */
async function readHostSubnets(): Promise<readonly string[]> {
  const links = await readKernel<ShownAddresses>("ip", ["-4", "addr", "show"]);
  const subnets = links.flatMap(({ addr_info: addresses, ifname }) =>
    addresses.flatMap(({ local, prefixlen }) => {
      const bits = engineBridge.test(ifname) ? prefixlen : 32;
      return parseSubnet(`${local}/${bits}`) ?? [];
    }),
  );
  return subnets.map(formatSubnet).sort();
}

/** Probes tasks from the ingress namespace as an external client, and returns the addresses that reply. */
async function askTasks(
  namespace: string,
  addresses: readonly string[],
): Promise<ReadonlySet<string>> {
  const answers = await Promise.all(addresses.map((host) => probe(namespace, host)));
  return new Set(addresses.filter((_, index) => answers[index]));
}

/** A refused connection counts as a reply. */
async function probe(namespace: string, host: string): Promise<boolean> {
  const destination = { host, port: probePort, localAddress: probeAddress };
  const socket = connectInside(namespacePath(namespace), destination);
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(answerMsMax) });
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ECONNREFUSED";
  } finally {
    socket.destroy();
  }
}
