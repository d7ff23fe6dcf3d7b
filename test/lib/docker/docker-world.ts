// A Docker swarm with a swarmd worker. `docker-manager` is a stock dockerd, and `ours` is swarmd, whose containers run
// on an engine that is not in swarm mode. Each host is a NetworkLab machine.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describeError, waitUntil } from "../../../scripts/lib/base/run.ts";
import { callEngine, requestEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { NetworkLab } from "../../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../../scripts/lib/images/test-image.ts";
import { LocalNode, type LocalNodeOptions } from "../../../scripts/lib/swarm/local-node.ts";
import { makeTestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";

/** An agent that cannot reach a manager retries within 8 s. */
const waitTimeoutMs = 30_000;

/** The only two images on our node's engine. */
export const images = ["swarmkit-test:latest", "swarmkit-test:2"] as const;

/** The fields of `docker inspect` that tests read. */
export interface ContainerInfo {
  readonly Id: string;
  readonly State: { readonly Running: boolean; readonly StartedAt: string };
  readonly Config: {
    readonly Image: string;
    readonly Env: readonly string[];
    readonly Labels: Readonly<Record<string, string>>;
  };
  /** `<data root>/containers/<id>/hosts`. */
  readonly HostsPath: string;
}

export class DockerWorld {
  readonly manager: GoEngine;
  /** The engine that our node uses. */
  readonly engine: GoEngine;
  readonly #lab: NetworkLab;
  readonly #dir: ReturnType<typeof makeTestDir> = makeTestDir();
  #node: { readonly options: LocalNodeOptions; readonly process: LocalNode } | undefined;

  private constructor(lab: NetworkLab, engines: { manager: GoEngine; engine: GoEngine }) {
    this.#lab = lab;
    this.manager = engines.manager;
    this.engine = engines.engine;
  }

  /** Initializes the swarm, joins our node and waits until Docker reports it as Ready. */
  static async start(): Promise<DockerWorld> {
    const lab = await NetworkLab.create("dw");
    const place = await lab.add("docker-manager");
    const ourPlace = await lab.add("ours");
    const world = new DockerWorld(lab, {
      manager: new GoEngine({ name: "docker-manager", place }),
      engine: new GoEngine({ name: "engine-of-ours", place: ourPlace }),
    });
    try {
      await Promise.all([world.#found(), world.#startEngine()]);
      const { address } = world.manager;
      const token = await world.manager.joinToken("worker");
      const joining = ["--join-addr", `${address}:2377`, "--join-token", token];
      const flags = [...joining, "--engine-addr", `unix://${world.engine.socketPath}`];
      const options = { name: "ours", directory: world.#dir.path, place: ourPlace, flags };
      world.#node = { options, process: new LocalNode(options) };
      world.ours.start();
      await world.untilNode("ready");
      return world;
    } catch (error) {
      await world.destroy();
      throw error;
    }
  }

  get ours(): LocalNode {
    if (this.#node === undefined) throw new Error("our node was not started yet");
    return this.#node.process;
  }

  /** Our node's certificate, read from disk. */
  get certificate(): string {
    return this.readCertificate("swarm-node.crt");
  }

  /** Reads a file in our node's certificates directory. */
  readCertificate(name: string): string {
    return readFileSync(join(this.ours.stateDirectory, "certificates", name), "utf8");
  }

  /** Runs the Docker CLI against the swarm's manager. */
  docker(...words: readonly string[]): Promise<string> {
    return this.manager.docker(...words);
  }

  /** Creates a service on our node. The image's default command runs until it is stopped. */
  async create(name: string, ...flags: readonly string[]): Promise<void> {
    const place = ["--constraint", "node.hostname==ours"];
    const common = ["--detach", "--quiet", "--no-resolve-image", "--name", name, ...place];
    await this.docker("service", "create", ...common, ...flags, images[0]);
  }

  /** Waits until a service has a running container on both nodes, and returns the two containers. */
  async untilOnBoth(
    service: string,
  ): Promise<readonly [theirs: ContainerInfo, ours: ContainerInfo]> {
    const find = (engine: GoEngine): Promise<ContainerInfo> =>
      this.until(`a container of ${service} on ${engine.name}`, async () =>
        (await containersOf(engine, service)).find(({ State }) => State.Running),
      );
    return [await find(this.manager), await find(this.engine)];
  }

  /** Starts our node again with its clock set ahead. */
  startAhead(aheadMs: number): void {
    if (this.#node === undefined) throw new Error("our node was not started yet");
    const code = `const { now } = Date; Date.now = () => now() + ${aheadMs};`;
    const nodeFlags = ["--import", `data:text/javascript,${encodeURIComponent(code)}`];
    const options = { ...this.#node.options, nodeFlags };
    this.#node = { options, process: new LocalNode(options) };
    this.ours.start();
  }

  /** Waits until a service has `count` running containers on our node, all satisfying `isWanted`. */
  untilRunning(
    service: string,
    count: number,
    isWanted: (container: ContainerInfo) => boolean = () => true,
  ): Promise<readonly ContainerInfo[]> {
    return this.until(`${service} to have ${count} containers`, async () => {
      const containers = await containersOf(this.engine, service);
      const running = containers.filter(({ State }) => State.Running);
      return running.length === count && running.every(isWanted) ? running : undefined;
    });
  }

  /** Waits until Docker reports our node as `ready` or `down`. */
  untilNode(state: string): Promise<true> {
    return this.until(`our node to be ${state}`, async () => {
      const nodes = JSON.parse(await callEngine(this.manager.socketPath, get("/nodes")));
      const ours = nodes.find((node: NodeInfo) => node.Description.Hostname === "ours");
      return ours?.Status.State === state ? true : undefined;
    });
  }

  /** Waits until Docker reports a task with a matching status, and returns the task's error. */
  untilTask(service: string, isWanted: (status: TaskStatus) => boolean): Promise<string> {
    return this.until(`a task of ${service} to be as wanted`, async () => {
      const filters = encodeURIComponent(JSON.stringify({ service: [service] }));
      const path = `/tasks?filters=${filters}`;
      const tasks: readonly { readonly Status: TaskStatus }[] = JSON.parse(
        await callEngine(this.manager.socketPath, get(path)),
      );
      const found = tasks.find(({ Status }) => isWanted(Status));
      return found && (found.Status.Err ?? "");
    });
  }

  /** Waits for a value. Errors include Docker's view of the swarm and the logs. */
  async until<Value>(what: string, check: () => Promise<Value | undefined>): Promise<Value> {
    try {
      return await waitUntil(check, { what, timeoutMs: waitTimeoutMs });
    } catch (error) {
      throw new Error(`${describeError(error)}\n${await this.#describe()}`, { cause: error });
    }
  }

  /** Removes all services, and waits until our node has removed their containers. */
  async clear(): Promise<void> {
    const services = (await this.docker("service", "ls", "--quiet")).split("\n").filter(Boolean);
    if (services.length > 0) await this.docker("service", "rm", ...services);
    await this.until("no container to be left", async () =>
      (await containersOf(this.engine)).length === 0 ? true : undefined,
    );
  }

  async destroy(): Promise<void> {
    await this.#node?.process.stop();
    await Promise.all([this.manager.destroy(), this.engine.destroy()]);
    await this.#lab.destroy();
    this.#dir.remove();
  }

  async #found(): Promise<void> {
    await this.manager.start();
    // A node is marked Down after three heartbeat periods, which must exceed a restart on a busy machine.
    await this.manager.initSwarm("--dispatcher-heartbeat", "4s", "--cert-expiry", "1h");
    // Docker 20.10 applies the certificate expiry only after a restart.
    await this.manager.kill();
    await this.manager.start();
  }

  async #startEngine(): Promise<void> {
    await this.engine.start();
    for (const image of images) await ensureTestImage(this.engine.socketPath, image);
  }

  /** Collects diagnostics for a failed test. */
  async #describe(): Promise<string> {
    const services = ["service", "ls", "--format", "{{.Name}}: {{.Replicas}}"];
    const told = [["node", "ls"], services].map((words) =>
      this.docker(...words).catch(describeError),
    );
    const logs = [this.manager.tail(), "Our log ends:", this.#node?.process.tail()];
    return [...(await Promise.all(told)), "The manager's log ends:", ...logs].join("\n");
  }
}

/** Lists the containers of a service on one engine, or of all tasks if no service is given. */
async function containersOf(engine: GoEngine, service?: string): Promise<readonly ContainerInfo[]> {
  const label = service === undefined ? ".task" : `.service.name=${service}`;
  const filters = JSON.stringify({ label: [`com.docker.swarm${label}`] });
  const path = `/containers/json?all=1&filters=${encodeURIComponent(filters)}`;
  const listed: readonly ContainerInfo[] = JSON.parse(
    await callEngine(engine.socketPath, get(path)),
  );
  const looks = listed.map(async ({ Id }): Promise<ContainerInfo | undefined> => {
    const answer = await requestEngine(engine.socketPath, get(`/containers/${Id}/json`));
    // The container may have been removed in the meantime.
    return answer.status === 200 ? JSON.parse(answer.text) : undefined;
  });
  return (await Promise.all(looks)).filter((info) => info !== undefined);
}

interface NodeInfo {
  readonly Description: { readonly Hostname: string };
  readonly Status: { readonly State: string };
}

interface TaskStatus {
  readonly State: string;
  readonly Err?: string;
}

function get(path: string): { readonly method: "GET"; readonly path: string } {
  return { method: "GET", path };
}
