// One node's overlay networking on the real kernel, in its own namespaces. This process plays its manager and its engine, so
// that everything the node's process tree does is swarmd's own work.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import {
  bindInside,
  listenInside,
} from "../../../packages/swarmd/src/shell/worker/network/namespace-sockets.ts";
import { runOrThrow } from "../../lib/base/run.ts";
import type { Reply, Request } from "./node-program.ts";

const pollMs = 50;
const waitMsMax = 30_000;
const msPerTick = 10;
const [hostAddress, peerAddress] = ["192.0.2.1", "192.0.2.2"];
const resolver = { address: "127.0.0.11", udp: 4001, tcp: 4002 };

/** The name `host` is needed because the node's PID leads to whichever namespace its main thread is in. */
const enter = `
mount -t tmpfs tmpfs /run
mkdir /run/docker
ip netns attach host $$
ip link set lo up
ip address add ${hostAddress}/32 dev lo
exec "$@"
`;

const networkIdOf = (network: number): string => `net${network}x`.padEnd(25, "0");
const namespaceOf = (network: number): string => `sk-${networkIdOf(network).slice(0, 12)}`;
const endpointIdOf = (task: number): string => task.toString(16).padStart(8, "0");

/** Networks are numbered from 1 to 255 and tasks from 1 to 200. */
export class LoneNode {
  readonly #process: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly #resolvers = new Map<number, readonly { close(): void }[]>();
  #index = 0;

  private constructor(sources: string) {
    const program = join(import.meta.dirname, "node-program.ts");
    const node = [process.execPath, "--conditions=@swarmkit/source", program, sources];
    const words = ["--net", "--mount", "sh", "-ec", enter, "sh", ...node];
    this.#process = spawn("unshare", words, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
    this.#exited = once(this.#process, "exit");
  }

  /** `sources` is the root of a checkout. */
  static async start(sources: string): Promise<LoneNode> {
    const node = new LoneNode(sources);
    await node.#awaitReply();
    await node.#tell({ isComplete: true });
    return node;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of [...this.#resolvers.values()].flat()) socket.close();
    this.#process.kill();
    await this.#exited;
  }

  /** Adds a network with another node and a service, and waits until its names are in the kernel, which is the last step. */
  async addNetwork(network: number): Promise<void> {
    const networkId = networkIdOf(network);
    const subnets = [{ subnet: `10.1.${network}.0/24`, vxlanId: 4096 + network }];
    const places = [{ networkId, virtualAddress: `10.1.${network}.250/24` }];
    await this.#tell({
      networks: [{ id: networkId, name: `net${network}`, subnets }],
      services: [{ id: networkId, name: `web${network}`, places }],
      endpoints: Object.entries({ here: hostAddress, there: peerAddress }).map(
        ([nodeId, nodeAddress], index) => {
          const address = `10.1.${network}.${251 + index}/24`;
          return { id: `${nodeId}.${networkId}`, networkId, nodeId, nodeAddress, address };
        },
      ),
    });
    await this.#awaitRules(namespaceOf(network), /goto hold/);
  }

  async removeNetwork(network: number): Promise<void> {
    const id = networkIdOf(network);
    const removedEndpointIds = [`here.${id}`, `there.${id}`];
    await this.#tell({ removedNetworkIds: [id], removedServiceIds: [id], removedEndpointIds });
    const isGone = (): boolean => !readdirSync(this.#pathOf("")).includes(namespaceOf(network));
    await this.until(`${namespaceOf(network)} is gone`, isGone);
  }

  /** Takes the steps of Docker 28 and later, and waits until the task resolves names and receives connections. */
  async addContainer(network: number, task: number, capabilityAdd: string[] = []): Promise<void> {
    const [networkId, address] = [networkIdOf(network), `10.1.${network}.${task}`];
    const [EndpointID, Address, sandbox] = [endpointIdOf(task), `${address}/24`, `task${task}`];
    const spec = { container: { capabilityAdd } };
    await this.ask({ task: { id: EndpointID, spec, networks: [{ addresses: [Address] }] } });
    const endpoint = {
      id: EndpointID,
      networkId,
      address: Address,
      nodeId: "here",
      nodeAddress: hostAddress,
      taskId: EndpointID,
      taskName: `web${network}.${task}`,
      serviceId: networkId,
    };
    await this.#tell({ endpoints: [endpoint] });
    await this.run("host", `ip netns add ${sandbox}; ip -n ${sandbox} link set lo up`);
    await this.#callDriver("CreateEndpoint", { EndpointID, Interface: { Address } });
    await this.#callDriver("Join", { EndpointID, SandboxKey: `/run/netns/${sandbox}` });
    this.#resolvers.set(task, [
      bindInside(this.#pathOf(sandbox), resolver.address, resolver.udp),
      await listenInside(this.#pathOf(sandbox), resolver.address, resolver.tcp),
    ]);
    await this.run("host", `ip link set sk${EndpointID} netns ${sandbox} up`);
    await this.#awaitRules(sandbox, new RegExp(`:${resolver.udp}\\b.*:${resolver.tcp}\\b`, "s"));
    await this.#tell({ endpoints: [{ ...endpoint, state: "ACTIVE" }] });
    for (const place of ["set redirected", "dnat to"])
      await this.#awaitRules(namespaceOf(network), new RegExp(`${place} [^}]*\\b${address}\\b`));
  }

  async removeContainer(task: number): Promise<void> {
    const EndpointID = endpointIdOf(task);
    for (const socket of this.#resolvers.get(task) ?? []) socket.close();
    this.#resolvers.delete(task);
    await this.run(`task${task}`, `ip link set sk${EndpointID} netns host`);
    for (const call of ["Leave", "DeleteEndpoint"]) await this.#callDriver(call, { EndpointID });
    await this.run("host", `ip netns delete task${task}`);
    await this.ask({ goneTaskId: EndpointID });
    await this.#tell({ removedEndpointIds: [EndpointID] });
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  /** Includes the child processes, whether they are running or have exited. */
  async readCpuMs(): Promise<number> {
    return (await this.ask({})).cpuMs + readChildTicks(this.pid) * msPerTick;
  }

  async ask(message: Request): Promise<Reply> {
    this.#process.send(message);
    return await this.#awaitReply();
  }

  /** Runs a shell script in a named network namespace, and returns its output. */
  async run(namespace: string, script: string): Promise<string> {
    const entrance = [`--mount=/proc/${this.pid}/ns/mnt`, `--net=${this.#pathOf(namespace)}`];
    return (await runOrThrow("nsenter", [...entrance, "sh", "-ec", script])).stdout;
  }

  async until(what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
    const endAt = performance.now() + waitMsMax;
    while (!(await isTrue())) {
      if (performance.now() > endAt) throw new Error(`timed out waiting until ${what}`);
      await setTimeout(pollMs);
    }
  }

  get #root(): string {
    return `/proc/${this.pid}/root`;
  }

  #pathOf(namespace: string): string {
    return join(this.#root, "run/netns", namespace);
  }

  async #awaitRules(namespace: string, pattern: RegExp): Promise<void> {
    await this.until(`the rules in ${namespace} match ${pattern}`, async () =>
      pattern.test(await this.run(namespace, "nft list ruleset").catch(() => "")),
    );
  }

  async #awaitReply(): Promise<Reply> {
    const replied = once(this.#process, "message").then(([reply]) => reply as Reply);
    const reply = await Promise.race([replied, this.#exited.then(() => undefined)]);
    if (reply === undefined) throw new Error("the node has exited");
    return reply;
  }

  async #tell(endpoints: Request["endpoints"]): Promise<void> {
    this.#index += 1;
    await this.ask({ endpoints: { index: this.#index, ...endpoints } });
  }

  async #callDriver(method: string, body: object): Promise<void> {
    const socketPath = join(this.#root, "run/docker/plugins/swarmkit.sock");
    const call = request({ socketPath, method: "POST", path: `/NetworkDriver.${method}` });
    const [response] = await once(call.end(JSON.stringify(body)), "response");
    const { Err } = (await json(response)) as { readonly Err?: string };
    if (Err !== undefined) throw new Error(`${method}: ${Err}`);
  }
}

/** Returns the CPU time of a process's descendants, and with `isDescendant` also its own. */
function readChildTicks(pid: number, isDescendant = false): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? [];
    return [
      ...fields.slice(isDescendant ? 11 : 13, 15).map(Number),
      ...children.map((child) => readChildTicks(Number(child), true)),
    ].reduce((sum, ticks) => sum + ticks);
  } catch {
    // The process has exited.
    return 0;
  }
}
