// A swarm of Docker's own with our worker in it: `docker-manager` is a stock dockerd, `ours` our swarmd, whose
// containers run on an engine that is in no swarm. Each host is a machine of a network lab.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describeError, waitUntil } from "../../../scripts/lib/base/run.ts";
import { callEngine, requestEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { NetworkLab } from "../../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../../scripts/lib/images/test-image.ts";
import { LocalNode, type LocalNodeOptions } from "../../../scripts/lib/swarm/local-node.ts";
import { makeTestFolder } from "../../../scripts/lib/swarm/swarmd-run.ts";

/** An agent that finds no manager tries again within 8 s. */
const waitTimeoutMs = 30_000;

/** Two images that our node's engine has, and no other. */
export const images = ["swarmkit-test:latest", "swarmkit-test:2"] as const;

/** What tests read of a container's description. */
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
  /** Of our node. */
  readonly engine: GoEngine;
  readonly #lab: NetworkLab;
  readonly #folder: ReturnType<typeof makeTestFolder> = makeTestFolder();
  #node: { readonly options: LocalNodeOptions; readonly process: LocalNode } | undefined;

  private constructor(lab: NetworkLab, engines: { manager: GoEngine; engine: GoEngine }) {
    this.#lab = lab;
    this.manager = engines.manager;
    this.engine = engines.engine;
  }

  /** Founds the swarm and lets our node join: Docker says it is Ready. */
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
      const options = { name: "ours", directory: world.#folder.path, place: ourPlace, flags };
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

  /** Our node's certificate as it is on disk. */
  get certificate(): string {
    return this.readCertificate("swarm-node.crt");
  }

  /** A file of those that say who our node is and whom it trusts. */
  readCertificate(name: string): string {
    return readFileSync(join(this.ours.stateDirectory, "certificates", name), "utf8");
  }

  /** Runs Docker's command line against the swarm's manager. */
  docker(...words: readonly string[]): Promise<string> {
    return this.manager.docker(...words);
  }

  /** `docker service create` for our node; the image's own command runs until it is told to stop. */
  async create(name: string, ...flags: readonly string[]): Promise<void> {
    const place = ["--constraint", "node.hostname==ours"];
    const common = ["--detach", "--quiet", "--no-resolve-image", "--name", name, ...place];
    await this.docker("service", "create", ...common, ...flags, images[0]);
  }

  /** The containers of a service that has a task on Docker's node and one on ours, once both run. */
  async untilOnBoth(
    service: string,
  ): Promise<readonly [theirs: ContainerInfo, ours: ContainerInfo]> {
    const find = (engine: GoEngine): Promise<ContainerInfo> =>
      this.until(`a container of ${service} on ${engine.name}`, async () =>
        (await containersOf(engine, service)).find(({ State }) => State.Running),
      );
    return [await find(this.manager), await find(this.engine)];
  }

  /** Starts our node again with a clock that is ahead of everybody's. */
  startAhead(aheadMs: number): void {
    if (this.#node === undefined) throw new Error("our node was not started yet");
    const code = `const { now } = Date; Date.now = () => now() + ${aheadMs};`;
    const nodeFlags = ["--import", `data:text/javascript,${encodeURIComponent(code)}`];
    const options = { ...this.#node.options, nodeFlags };
    this.#node = { options, process: new LocalNode(options) };
    this.ours.start();
  }

  /** Waits until a service has as many containers as it should, all wanted and all running. */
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

  /** Waits until Docker shows our node in a state, `ready` or `down`. */
  untilNode(state: string): Promise<true> {
    return this.until(`our node to be ${state}`, async () => {
      const nodes = JSON.parse(await callEngine(this.manager.socketPath, get("/nodes")));
      const ours = nodes.find((node: NodeInfo) => node.Description.Hostname === "ours");
      return ours?.Status.State === state ? true : undefined;
    });
  }

  /** Waits for what Docker says of a service's task; answers its error. */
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

  /** Waits for a value; a failure shows Docker's view and our log. */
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
    this.#folder.remove();
  }

  async #found(): Promise<void> {
    await this.manager.start();
    // A node that is gone is Down after three periods, and a restart on a busy machine must not take as long.
    await this.manager.initSwarm("--dispatcher-heartbeat", "4s", "--cert-expiry", "1h");
    // Docker 20.10 takes the validity of certificates into account from its next start on.
    await this.manager.kill();
    await this.manager.start();
  }

  async #startEngine(): Promise<void> {
    await this.engine.start();
    for (const image of images) await ensureTestImage(this.engine.socketPath, image);
  }

  /** What a reader of a failed test wants to see. */
  async #describe(): Promise<string> {
    const services = ["service", "ls", "--format", "{{.Name}}: {{.Replicas}}"];
    const told = [["node", "ls"], services].map((words) =>
      this.docker(...words).catch(describeError),
    );
    const logs = [this.manager.tail(), "Our log ends:", this.#node?.process.tail()];
    return [...(await Promise.all(told)), "The manager's log ends:", ...logs].join("\n");
  }
}

/** Containers of a service's tasks on one engine, or of all tasks. */
async function containersOf(engine: GoEngine, service?: string): Promise<readonly ContainerInfo[]> {
  const label = service === undefined ? ".task" : `.service.name=${service}`;
  const filters = JSON.stringify({ label: [`com.docker.swarm${label}`] });
  const path = `/containers/json?all=1&filters=${encodeURIComponent(filters)}`;
  const listed: readonly ContainerInfo[] = JSON.parse(
    await callEngine(engine.socketPath, get(path)),
  );
  const looks = listed.map(async ({ Id }): Promise<ContainerInfo | undefined> => {
    const answer = await requestEngine(engine.socketPath, get(`/containers/${Id}/json`));
    // It may have been removed meanwhile.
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
