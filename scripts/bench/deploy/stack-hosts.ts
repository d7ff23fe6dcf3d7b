// A manager and a worker that both run tasks, and that receive stacks from their orchestrator's own CLI.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { callEngine } from "../../lib/engine/engine-api.ts";
import { ContainerHosts, productionHeartbeat } from "../../lib/hosts/container-hosts.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { ensureTestImage } from "../../lib/images/test-image.ts";
import { until } from "../everyday/cluster.ts";
import { readStartTimes } from "../everyday/start-times.ts";

export type Program = "swarmd" | "Docker";
export type NetworkAge = "new" | "existing";

export const replicas = 6;
/** Polling takes CPU time from the deployment, and the result does not depend on it. */
const pollMs = 400;
/** Lets the background work of the previous step finish, on either side. */
const settleMs = 700;

export class StackHosts {
  readonly hosts: ContainerHosts;
  readonly #program: Program;
  readonly #signal: AbortSignal;
  /** An image ID. Given a tag, Docker's swarm mode would contact the registry before it starts each task. */
  #image = "";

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
      await hosts.destroy();
      throw error;
    }
  }

  /** Returns the milliseconds from the start of the CLI until the last container has started, according to its engine. */
  async deploy(stack: string, network: NetworkAge): Promise<number> {
    const back = network === "new" ? {} : { external: true, name: "first_back" };
    return await this.#deploy(stack, { replicas }, back, replicas / this.#engines.length);
  }

  async remove(stacks: readonly string[]): Promise<void> {
    await this.#cli("stack", "rm", ...stacks);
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
    // This stack keeps the existing network on both hosts.
    await this.#deploy("first", { mode: "global" }, {}, 1);
  }

  async #deploy(stack: string, mode: object, back: object, perHost: number): Promise<number> {
    // Docker's virtual IPs require IPVS, which some kernels lack.
    const deploy = { ...mode, endpoint_mode: "dnsrr" };
    const services = { web: { image: this.#image, networks: ["back"], deploy } };
    const file = join(this.hosts.local.directory, "compose.yaml");
    writeFileSync(file, JSON.stringify({ services, networks: { back } }));
    await pause(settleMs);
    const startMs = Date.now();
    await this.#cli("stack", "deploy", "--detach", "--resolve-image", "never", "-c", file, stack);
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
    return Math.max(...(await Promise.all(startTimes)).flat()) - startMs;
  }

  async #cli(...words: readonly string[]): Promise<void> {
    if (this.#program === "Docker") await this.hosts.engine("one").docker(...words);
    else await this.hosts.local.mustCtl(...words);
  }
}

function get({ socketPath }: GoEngine, path: string): Promise<string> {
  return callEngine(socketPath, { method: "GET", path });
}
