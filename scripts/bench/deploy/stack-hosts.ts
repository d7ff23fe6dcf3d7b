// A manager and a worker that both run tasks, and that receive stacks from their orchestrator's own CLI.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { runOrThrow } from "../../lib/base/run.ts";
import { callEngine } from "../../lib/engine/engine-api.ts";
import { ContainerHosts, productionHeartbeat } from "../../lib/hosts/container-hosts.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { ensureTestImage } from "../../lib/images/test-image.ts";
import { toSwarmctlCommand } from "../../lib/swarm/local-swarm.ts";
import { until } from "../everyday/cluster.ts";
import { readStartTimes } from "../everyday/start-times.ts";
import { countRequests } from "./relays.ts";
import { openSshLink, type SshLink } from "./ssh-link.ts";

export type Program = "swarmd" | "Docker";
/** A new or an existing network through the local socket, or a new one through SSH. */
export type Scenario = "new" | "existing" | "ssh";

/** From the start of the CLI. */
export interface Timing {
  /** Until the last container has started, according to its engine. */
  readonly runningMs: number;
  readonly exitMs: number;
}

interface Shape {
  readonly mode: object;
  readonly back: object;
  readonly perHost: number;
}

export const replicas = 6;
/** Polling takes CPU time from the deployment, and the result does not depend on it. */
const pollMs = 400;
/** Lets the background work of the previous step finish, on either side. */
const settleMs = 700;
const onNewNetwork: Shape = { mode: { replicas }, back: {}, perHost: replicas / 2 };

export class StackHosts {
  readonly hosts: ContainerHosts;
  readonly #program: Program;
  readonly #signal: AbortSignal;
  /** An image ID. Given a tag, Docker's swarm mode would contact the registry before it starts each task. */
  #image = "";
  #link: SshLink | undefined;

  private constructor(program: Program, hosts: ContainerHosts, signal: AbortSignal) {
    this.#program = program;
    this.hosts = hosts;
    this.#signal = signal;
  }

  static async start(program: Program, signal: AbortSignal): Promise<StackHosts> {
    const hosts =
      program === "Docker"
        ? await ContainerHosts.startDocker("bdd", ["one"])
        : await ContainerHosts.start("bds", ["one", "two"], productionHeartbeat);
    const started = new StackHosts(program, hosts, signal);
    try {
      await started.#prepare();
      return started;
    } catch (error) {
      await started.destroy();
      throw error;
    }
  }

  async destroy(): Promise<void> {
    this.#link?.close();
    await this.hosts.destroy();
  }

  async deploy(stack: string, scenario: Scenario): Promise<Timing> {
    const back = scenario === "existing" ? { external: true, name: "first_back" } : {};
    // Docker's CLI finds its socket on the server by itself.
    const remote = `${this.#link?.url}${this.#program === "Docker" ? "" : this.#socket}`;
    const url = scenario === "ssh" ? remote : `unix://${this.#socket}`;
    return await this.#deploy(stack, { ...onNewNetwork, back }, url);
  }

  /** Counts the requests of a deployment on a new network. */
  async countRequests(): Promise<number> {
    const path = join(this.hosts.local.directory, "counted.sock");
    const count = await countRequests({ path, target: this.#socket }, () =>
      this.#deploy("counted", onNewNetwork, `unix://${path}`),
    );
    await this.remove(["counted"]);
    return count;
  }

  async remove(stacks: readonly string[]): Promise<void> {
    await this.#cli(`unix://${this.#socket}`, ["stack", "rm", ...stacks]);
    for (const engine of this.#engines) {
      await until(`the removal of ${stacks.join(" and ")}`, this.#signal, async () => {
        const left =
          (await get(engine, "/containers/json?all=1")) + (await get(engine, "/networks"));
        return !stacks.some((stack) => left.includes(`${stack}_`));
      });
    }
  }

  get #engines(): readonly GoEngine[] {
    return [...this.hosts.engines.values()];
  }

  get #socket(): string {
    const { hosts } = this;
    return this.#program === "Docker"
      ? hosts.engine("one").socketPath
      : hosts.local.manager.controlSocket;
  }

  async #prepare(): Promise<void> {
    const one = this.hosts.engine("one");
    if (this.#program === "Docker") {
      const two = await this.hosts.startEngine("two");
      await two.joinSwarm(`${one.address}:2377`, await one.joinToken("worker"));
    }
    this.#image = await ensureTestImage(one.socketPath);
    // Importing the same files again would produce another image ID.
    const archive = join(one.path, "image.tar");
    await one.docker("save", "--output", archive, this.#image);
    await this.hosts.engine("two").docker("load", "--input", archive);
    this.#link = await openSshLink(join(this.hosts.local.directory, "ssh"), one.socketPath);
    // This stack keeps the existing network on both hosts.
    const global = { mode: { mode: "global" }, back: {}, perHost: 1 };
    await this.#deploy("first", global, `unix://${this.#socket}`);
  }

  async #deploy(stack: string, { back, mode, perHost }: Shape, url: string): Promise<Timing> {
    // Docker's virtual IPs require IPVS, which some kernels lack.
    const deploy = { ...mode, endpoint_mode: "dnsrr" };
    const services = { web: { image: this.#image, networks: ["back"], deploy } };
    const file = join(this.hosts.local.directory, "compose.yaml");
    writeFileSync(file, JSON.stringify({ services, networks: { back } }));
    await pause(settleMs);
    const startMs = Date.now();
    await this.#cli(url, [
      "stack",
      "deploy",
      "--detach",
      "--resolve-image",
      "never",
      "-c",
      file,
      stack,
    ]);
    const exitMs = Date.now() - startMs;
    const startTimes = this.#engines.map(async (engine) => {
      let times: readonly number[] = [];
      await until(`${perHost} tasks of ${stack} on ${engine.name}`, this.#signal, async () => {
        await pause(pollMs);
        times = [...(await readStartTimes(engine.socketPath, startMs)).values()];
        return times.length >= perHost;
      });
      const running = await engine.findContainers(`^${stack}_web`);
      if (running.length !== perHost || times.length !== perHost)
        throw new Error(`the tasks of ${stack} have failed, or are not spread evenly`);
      return times;
    });
    return { runningMs: Math.max(...(await Promise.all(startTimes)).flat()) - startMs, exitMs };
  }

  async #cli(url: string, command: readonly string[]): Promise<void> {
    const line = ["--host", url, ...command];
    const [program, { environment, words }] =
      this.#program === "Docker"
        ? ["docker", { words: line, environment: process.env }]
        : [process.execPath, toSwarmctlCommand(line)];
    await runOrThrow(program, words, { environment: { ...environment, PATH: this.#link?.path } });
  }
}

function get({ socketPath }: GoEngine, path: string): Promise<string> {
  return callEngine(socketPath, { method: "GET", path });
}
