// Two single-node swarms with the same node name: Docker's swarm mode, and swarmd with an engine that is not in swarm
// mode. A `docker ...` command runs the Docker CLI in the first and swarmctl in the second. Both networks are isolated,
// so neither client can reach a registry.
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type RunResult, run } from "../../../scripts/lib/base/run.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { ensureTestImage } from "../../../scripts/lib/images/test-image.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import { makeTestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";

/** The node's name in both swarms. */
export const nodeName = "host-1";

/** The registry does not exist, so requests to it fail immediately. */
const images = ["latest", "1", "2"].map((tag) => `localhost:5000/shop:${tag}`);

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");
const callTimeoutMs = 10_000;
/** The Docker CLI monitors a service for 5 seconds after its tasks are running. */
const typingTimeoutMs = 120_000;

export interface Twin {
  readonly engine: GoEngine;
  readonly caller: ControlCaller;
  /** Runs a shell script in which `docker` is this swarm's client. */
  type(lines: string): Promise<RunResult>;
}

export class TwinSwarms {
  readonly #dir: ReturnType<typeof makeTestDir> = makeTestDir();
  readonly #engines = [new GoEngine({ name: nodeName }), new GoEngine({ name: nodeName })] as const;
  #node: LocalNode | undefined;
  #twins: readonly [docker: Twin, ours: Twin] | undefined;

  /** `files` are written to the working directory of the commands. */
  static async start(files: Readonly<Record<string, string>>): Promise<TwinSwarms> {
    const world = new TwinSwarms();
    try {
      for (const [name, text] of Object.entries(files)) {
        writeFileSync(join(world.#dir.path, name), text);
      }
      await world.#start();
      return world;
    } catch (error) {
      await world.destroy();
      throw error;
    }
  }

  get docker(): Twin {
    return this.both[0];
  }

  get ours(): Twin {
    return this.both[1];
  }

  get both(): readonly [docker: Twin, ours: Twin] {
    if (this.#twins === undefined) throw new Error("the swarms were not started yet");
    return this.#twins;
  }

  /** Collects diagnostics for a failed comparison. */
  describe(): string {
    const [docker] = this.#engines;
    return `Docker's log ends:\n${docker.tail()}\nOurs ends:\n${this.#node?.tail()}`;
  }

  async destroy(): Promise<void> {
    for (const { caller } of this.#twins ?? []) caller.close();
    await this.#node?.stop();
    await Promise.all(this.#engines.map((engine) => engine.destroy()));
    this.#dir.remove();
  }

  async #start(): Promise<void> {
    await Promise.all(this.#engines.map((engine) => this.#startEngine(engine)));
    const [theirs, engine] = this.#engines;
    await theirs.initSwarm();
    const place = { address: `${engine.address}:4242`, launcher: engine.launcher };
    const flags = ["--executor", "docker", "--engine-addr", `unix://${engine.socketPath}`];
    const node = new LocalNode({ name: nodeName, directory: this.#dir.path, place, flags });
    this.#node = node;
    node.start();
    await node.waitUntilReady();
    const { controlSocket } = node;
    const swarmctl = [process.execPath, "--", swarmctlPath, "--socket", controlSocket];
    this.#twins = [
      this.#toTwin(theirs, theirs.controlSocketPath, [
        ...["docker", "--host", `unix://${theirs.socketPath}`],
      ]),
      this.#toTwin(engine, controlSocket, swarmctl),
    ];
  }

  async #startEngine(engine: GoEngine): Promise<void> {
    await engine.start();
    for (const image of images) await ensureTestImage(engine.socketPath, image);
  }

  #toTwin(engine: GoEngine, socketPath: string, client: readonly string[]): Twin {
    const command = [...engine.launcher, "env", ...client].join(" ");
    const cwd = this.#dir.path;
    // Isolate the clients from the user's credentials and settings.
    const environment = { ...process.env, HOME: cwd, DOCKER_CONFIG: cwd };
    return {
      engine,
      caller: new ControlCaller({ socketPath, timeoutMs: callTimeoutMs }),
      type: (lines) =>
        run("sh", ["-c", `docker() { ${command} "$@"; }\n${lines}`], {
          cwd,
          environment,
          timeoutMs: typingTimeoutMs,
        }),
    };
  }
}
