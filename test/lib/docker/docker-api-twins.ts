// Two single-node swarms for the Docker CLI: a stock dockerd, and swarmd serving the Docker API with the same engine
// version. Each runs on an isolated machine with the same host name and address, and cannot reach a registry.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type RunResult, run } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts, productionHeartbeat } from "../../../scripts/lib/hosts/container-hosts.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { NetworkLab } from "../../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../../scripts/lib/images/test-image.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { makeTestDir, type TestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";

/** The node's name in both swarms. */
export const nodeName = "host-1";

/** The registry does not exist, so requests to it fail immediately. */
const images = ["latest", "1", "2"].map((tag) => `localhost:5000/shop:${tag}`);
const callTimeoutMs = 10_000;
/** The Docker CLI monitors a service for 5 seconds after its tasks are running. */
const typingTimeoutMs = 120_000;

export interface ClientOfSwarm {
  readonly caller: ControlCaller;
  /** The socket that serves the Docker API. */
  readonly socketPath: string;
  /** Runs a shell script in which `docker` connects to this swarm. */
  type(lines: string): Promise<RunResult>;
}

export class DockerApiTwins {
  readonly #dir: TestDir = makeTestDir();
  #lab: NetworkLab | undefined;
  #engine: GoEngine | undefined;
  #hosts: ContainerHosts | undefined;
  #clients: readonly [docker: ClientOfSwarm, ours: ClientOfSwarm] | undefined;

  /** `files` are written to the working directory of the commands. */
  static async start(files: Readonly<Record<string, string>>): Promise<DockerApiTwins> {
    const world = new DockerApiTwins();
    try {
      for (const [name, text] of Object.entries(files)) {
        writeFileSync(join(world.#dir.path, name), text);
      }
      world.#clients = await Promise.all([world.#startDocker(), world.#startOurs()]);
      return world;
    } catch (error) {
      await world.destroy();
      throw error;
    }
  }

  get both(): readonly [docker: ClientOfSwarm, ours: ClientOfSwarm] {
    if (this.#clients === undefined) throw new Error("the swarms were not started yet");
    return this.#clients;
  }

  get ours(): ClientOfSwarm {
    return this.both[1];
  }

  /** Returns the last lines of swarmd's log, for error messages. */
  tail(): string {
    return this.#hosts?.local.manager.tail() ?? "";
  }

  async destroy(): Promise<void> {
    for (const { caller } of this.#clients ?? []) caller.close();
    await Promise.all([this.#hosts?.destroy(), this.#engine?.destroy()]);
    await this.#lab?.destroy();
    this.#dir.remove();
  }

  async #startDocker(): Promise<ClientOfSwarm> {
    this.#lab = await NetworkLab.create("da");
    const engine = new GoEngine({ name: nodeName, place: await this.#lab.add(nodeName) });
    this.#engine = engine;
    await engine.start();
    await engine.initSwarm();
    for (const image of images) await ensureTestImage(engine.socketPath, image);
    return this.#toClient(engine.socketPath, engine.controlSocketPath);
  }

  async #startOurs(): Promise<ClientOfSwarm> {
    const socketPath = join(this.#dir.path, "docker-api.sock");
    const flags = ["--listen-docker-api", `unix://${socketPath}`];
    // The comparison includes the cluster's settings.
    this.#hosts = await ContainerHosts.start("do", [nodeName], { ...productionHeartbeat, flags });
    const { local } = this.#hosts;
    const engine = this.#hosts.engine(nodeName);
    for (const image of images) await ensureTestImage(engine.socketPath, image);
    await local.manager.waitUntilReady();
    return this.#toClient(socketPath, local.manager.controlSocket);
  }

  #toClient(dockerSocket: string, controlSocket: string): ClientOfSwarm {
    const cwd = this.#dir.path;
    // Isolate the CLI from the user's credentials and settings.
    const { DOCKER_HOST: _, DOCKER_CONTEXT: __, ...inherited } = process.env;
    const environment = { ...inherited, HOME: cwd, DOCKER_CONFIG: cwd };
    const command = `command docker --host unix://${dockerSocket}`;
    return {
      socketPath: dockerSocket,
      caller: new ControlCaller({ socketPath: controlSocket, timeoutMs: callTimeoutMs }),
      type: (lines) =>
        run("sh", ["-c", `docker() { ${command} "$@"; }\n${lines}`], {
          cwd,
          environment,
          timeoutMs: typingTimeoutMs,
        }),
    };
  }
}
