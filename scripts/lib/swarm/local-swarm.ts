// A swarm of local swarmd processes, each with its own state directory, controlled through the built swarmctl. Used by
// the quickstart, tests and benchmarks.
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";
import { resolve } from "node:path";
import { swarmctlOptions } from "../base/node-options.ts";
import { describeError, type RunResult, run, waitUntil } from "../base/run.ts";
import { LocalNode, type NodePlace } from "./local-node.ts";
import { SwarmApi } from "./swarm-api.ts";

export { LocalNode, type NodePlace } from "./local-node.ts";

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");
/** The compile cache directory. The bundle's shell preamble normally sets one, but we bypass the preamble. */
const compiledDir = resolve("node_modules/.cache/swarmctl");
const managersTimeoutMs = 30_000;
/** Some commands wait until a service has been rolled out. */
const commandTimeoutMs = 180_000;
/** swarmctl's exit status when there is no socket, no manager or no leader. */
const unavailable = 6;

/**
 * The heartbeat period of test swarms. A node is DOWN after a few periods, and a busy machine must not cause that. Only
 * tests of failure detection use a shorter one.
 */
export const testHeartbeatSeconds = 60;

export interface LocalSwarmOptions {
  /** An existing directory for state directories, sockets and logs. */
  readonly directory: string;
  /** Flags for every swarmd, for example `--executor process`. */
  readonly flags: readonly string[];
  /** Node.js options for every swarmd, for example for profiling. */
  readonly nodeFlags?: readonly string[];
  /** The swarmd of another release, which each node runs until `upgrade` is called. */
  readonly swarmd?: string | undefined;
  /** The period that `startManager` gives a new swarm. By default, swarmd's own applies. */
  readonly heartbeatSeconds?: number | undefined;
  /** Chooses where each node runs. The default is a port that the kernel picks on the loopback interface. */
  readonly place?: (name: string) => NodePlace | Promise<NodePlace>;
}

/** A manager as `node ls` shows it. */
export interface ListedManager {
  readonly id: string;
  readonly hostname: string;
  readonly isLeader: boolean;
  readonly isReachable: boolean;
}

/** Returns the Node.js arguments and environment that run swarmctl against a manager's socket. */
export function toNodeCommand(node: LocalNode, commandArguments: readonly string[]): NodeCommand {
  return toSwarmctlCommand(["--socket", node.controlSocket, ...commandArguments]);
}

export function toSwarmctlCommand(commandArguments: readonly string[]): NodeCommand {
  return {
    words: [...swarmctlOptions, swarmctlPath, ...commandArguments],
    environment: { NODE_COMPILE_CACHE: compiledDir, ...process.env },
  };
}

interface NodeCommand {
  readonly words: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
}

export class LocalSwarm {
  /** Every node ever added, in the order of creation. */
  readonly nodes: LocalNode[] = [];
  readonly api: SwarmApi = new SwarmApi(() =>
    this.#runningManagers.map(({ controlSocket }) => controlSocket),
  );
  readonly #options: LocalSwarmOptions;
  readonly #managers = new Set<LocalNode>();

  constructor(options: LocalSwarmOptions) {
    this.#options = options;
  }

  /** The directory that holds state directories, sockets and logs. */
  get directory(): string {
    return this.#options.directory;
  }

  /** Address of the first manager's remote API. */
  get managerAddress(): string {
    return this.manager.address ?? "";
  }

  /** The first node, which initialized the swarm. */
  get manager(): LocalNode {
    const [manager] = this.nodes;
    if (manager === undefined) throw new Error("the swarm has no manager yet");
    return manager;
  }

  /** The nodes that were started as managers. */
  get managers(): readonly LocalNode[] {
    return [...this.#managers];
  }

  get #runningManagers(): readonly LocalNode[] {
    return this.managers.filter(({ isRunning }) => isRunning);
  }

  /** Starts a manager and waits until its control socket responds. The first initializes the swarm; others join it. */
  async startManager(name?: string): Promise<LocalNode> {
    const node = await this.addManager(name);
    node.start();
    await this.waitUntilServing(node);
    const { heartbeatSeconds } = this.#options;
    if (node === this.manager && heartbeatSeconds !== undefined) {
      await this.api.setHeartbeat(heartbeatSeconds);
    }
    return node;
  }

  /** Like `startManager`, but does not start the node. */
  async addManager(name = `manager-${this.#managers.size + 1}`): Promise<LocalNode> {
    const join = this.#managers.size === 0 ? [] : await this.joinFlags("manager");
    const place = (await this.#options.place?.(name)) ?? { address: "127.0.0.1:0", launcher: [] };
    const node = this.addNode(name, join, place);
    this.#managers.add(node);
    return node;
  }

  /** Starts a worker without waiting for it to join. `cacheDir` replaces the compile cache that nodes share. */
  async startWorker(name: string, join?: readonly string[], cacheDir?: string): Promise<LocalNode> {
    const place = this.#options.place;
    const listen = place === undefined ? ["--listen-remote-api", "127.0.0.1:0"] : [];
    const flags = [...listen, ...(join ?? (await this.joinFlags("worker")))];
    const node = this.addNode(name, flags, await place?.(name));
    if (cacheDir !== undefined) node.compiledDir = cacheDir;
    node.start();
    return node;
  }

  /** Adds a node with custom flags without starting it. */
  addNode(name: string, flags: readonly string[], place?: NodePlace): LocalNode {
    const { directory, flags: common, nodeFlags, swarmd } = this.#options;
    // If a flag is repeated, the last value wins.
    const all = [...common, ...flags];
    const node = new LocalNode({ name, directory, flags: all, place, nodeFlags, swarmd });
    this.nodes.push(node);
    return node;
  }

  /** Stops every process, workers first. Tasks keep running. */
  async stopAll(): Promise<void> {
    // Stop the managers concurrently, so that none waits long for a leadership transfer.
    const workers = this.nodes.filter((node) => !this.#managers.has(node));
    for (const node of [...workers].reverse()) await node.stop();
    await Promise.all([...this.#managers].map((node) => node.stop()));
  }

  /** Waits until a manager's control socket responds. Defaults to the first manager. */
  async waitUntilServing(node: LocalNode = this.manager): Promise<void> {
    await node.waitFor("serve its control socket", async () => {
      // Without its port, no other node could join through it.
      if (node.address?.endsWith(":0") === true) return undefined;
      const listing = apiOf(node).use((client) => client.call("ListClusters", {}));
      return (await listing.catch(() => undefined)) && true;
    });
  }

  /** Waits until `node` reports `count` reachable managers with a leader. */
  async waitUntilReachable(
    count: number = this.#managers.size,
    node: LocalNode = this.manager,
  ): Promise<readonly ListedManager[]> {
    const managers = await this.untilManagers(
      `${count} managers to be reachable`,
      node,
      (managers) => {
        // A new manager has no hostname until its agent has registered.
        const known = managers.filter(
          ({ isReachable, hostname }) => isReachable && hostname !== "",
        );
        const isWhole = managers.length === count && known.length === count;
        return isWhole && managers.some(({ isLeader }) => isLeader) ? managers : undefined;
      },
    );
    // After a quick restart, the list can still describe the previous process.
    const names = new Set(managers.map(({ hostname }) => hostname));
    const others = this.nodes.filter(
      (other) => other !== node && other.isRunning && names.has(other.name),
    );
    await Promise.all(others.map((other) => this.waitUntilServing(other)));
    return managers;
  }

  /** Waits until `node` reports a leader, and returns the leader. */
  waitForLeader(node: LocalNode = this.manager): Promise<LocalNode> {
    return this.untilManagers(`${node.name} to name a leader`, node, (managers) => {
      const leader = managers.find(({ isLeader }) => isLeader);
      return this.nodes.find(({ name }) => name === leader?.hostname);
    });
  }

  /** Polls the managers that `node` reports. Leadership and reachability are not in the store, so a watch misses them. */
  async untilManagers<Value>(
    what: string,
    node: LocalNode,
    check: (managers: readonly ListedManager[]) => Value | undefined,
  ): Promise<Value> {
    let last: readonly ListedManager[] | string = "";
    const poll = async (): Promise<Value | undefined> => {
      last = await this.listManagers(node).catch(describeError);
      return typeof last === "string" ? undefined : check(last);
    };
    return await waitUntil(poll, { what, timeoutMs: managersTimeoutMs }).catch((error) => {
      const answer = `${node.name} says: ${JSON.stringify(last)}`;
      throw new Error(`${error}; ${answer}\nits log ends:\n${node.tail()}`);
    });
  }

  /** Lists the managers as reported by `node`. */
  async listManagers(node: LocalNode = this.manager): Promise<readonly ListedManager[]> {
    const { nodes } = await apiOf(node).use((client) => client.call("ListNodes", {}));
    return nodes.flatMap(({ id, description, managerStatus }) => {
      if (managerStatus === undefined) return [];
      const hostname = description?.hostname ?? "";
      const isReachable = managerStatus.reachability === "REACHABLE";
      return [{ id, hostname, isLeader: managerStatus.leader, isReachable }];
    });
  }

  /** Waits until a command's output matches. The output must follow from the store: only a change runs it again. */
  async untilOutput(words: readonly string[], wanted: RegExp, timeoutMs?: number): Promise<string> {
    let last = "";
    const check = async (): Promise<string | undefined> => {
      const result = await this.ctl(...words);
      // A doctor that finds a fault exits with 1.
      const isDiagnosis = words.includes("doctor") && result.stderr === "";
      last = isDiagnosis ? result.stdout : outputOf(result, words);
      return wanted.test(last) ? last : undefined;
    };
    const what = `swarmctl ${words.join(" ")} to print ${wanted}`;
    return await this.api.watch(what, check, timeoutMs).catch((error) => {
      throw new Error(`${describeError(error)}; last output:\n${last}`);
    });
  }

  /** Runs swarmctl against the first reachable manager. Returns the result regardless of the exit status. */
  async ctl(...commandArguments: readonly string[]): Promise<RunResult> {
    const [first = this.manager, ...others] = this.#runningManagers;
    let result = await this.ctlOn(first, ...commandArguments);
    for (const node of others) {
      if (result.status !== unavailable || !result.stderr.includes("cannot reach swarmd")) break;
      result = await this.ctlOn(node, ...commandArguments);
    }
    return result;
  }

  /** Runs swarmctl against one manager's socket. */
  ctlOn(node: LocalNode, ...commandArguments: readonly string[]): Promise<RunResult> {
    const { words, environment } = toNodeCommand(node, withoutRegistry(commandArguments));
    return run(process.execPath, words, { timeoutMs: commandTimeoutMs, environment });
  }

  /** Runs swarmctl and returns its output. Throws with its error message if it fails. */
  async mustCtl(...commandArguments: readonly string[]): Promise<string> {
    return outputOf(await this.ctl(...commandArguments), commandArguments);
  }

  /** Like `mustCtl`, against a specific manager. */
  async mustCtlOn(node: LocalNode, ...commandArguments: readonly string[]): Promise<string> {
    return outputOf(await this.ctlOn(node, ...commandArguments), commandArguments);
  }

  /** Runs a list command and parses its JSON lines. */
  async list<Row>(...commandArguments: readonly string[]): Promise<readonly Row[]> {
    return parseLines<Row>(await this.mustCtl(...commandArguments, "--format", "json"));
  }

  /** Returns the join token for a role. */
  async joinToken(role: "worker" | "manager"): Promise<string> {
    const { clusters } = await this.api.use((client) => client.call("ListClusters", {}));
    return clusters[0]?.rootCa.joinTokens[role] ?? "";
  }

  /** Returns the flags that join a new node through the first manager. */
  async joinFlags(role: "worker" | "manager"): Promise<readonly string[]> {
    return ["--join-addr", this.managerAddress, "--join-token", await this.joinToken(role)];
  }
}

function apiOf(node: LocalNode): SwarmApi {
  return new SwarmApi(() => [node.controlSocket]);
}

/** Returns an unused loopback port. Another process can take it, so use it only where a program cannot bind port 0. */
export async function freePort(): Promise<number> {
  for (;;) {
    // The kernel could give an ephemeral port to another socket before the caller binds it. Swarms publish from 30000.
    const port = randomInt(20_000, 30_000);
    const server = createServer().listen(port, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") continue;
      throw error;
    }
    await once(server.close(), "close");
    return port;
  }
}

function outputOf(
  { status, stdout, stderr }: RunResult,
  commandArguments: readonly string[],
): string {
  if (status === 0) return stdout;
  throw new Error(`swarmctl ${commandArguments.join(" ")} failed: ${stderr.trim()}`);
}

function parseLines<Row>(output: string): readonly Row[] {
  return output
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as Row);
}

/** Test images are built locally, so skip digest resolution unless the image is in a local registry. */
function withoutRegistry(words: readonly string[]): readonly string[] {
  const image = words[words.indexOf("--image") + 1];
  const isLocal = !words.includes("--image") || image?.startsWith("127.0.0.1:") === true;
  return words[0] !== "service" || isLocal ? words : [...words, "--no-resolve-image"];
}
