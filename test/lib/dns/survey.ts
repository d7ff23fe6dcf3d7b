// Runs the workloads on a swarm, Docker's or ours, and collects every querying container's response to every query.
import type { ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TarEntry } from "../../../packages/swarmctl/src/local/tar.ts";
import { describeError, waitUntil } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";
import { startUpstream } from "../../../scripts/lib/hosts/dns-upstream.ts";
import { importImage, listTestImageFiles } from "../../../scripts/lib/images/test-image.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { type Lookup, type Response, readResponses, toCommand } from "./clients.ts";
import { idle, image, toComposeFile, toRun, toServiceCreate } from "./deploy.ts";
import {
  type Container,
  type Inventory,
  listContainers,
  listVirtualIps,
  makeNormalizer,
} from "./inventory.ts";
import { firstQuestions, listQuestions, type Question } from "./questions.ts";
import {
  hostFiles,
  hostNames,
  isHealthy,
  networks,
  upstreams,
  type Workload,
  workloads,
} from "./workloads.ts";

export interface Answer {
  /** `WORKLOAD@HOST` */
  readonly asker: string;
  readonly question: Question;
  /** Addresses and generated names are replaced with symbols. */
  readonly response: Response;
}

const waitTimeoutMs = 180_000;
const callTimeoutMs = 30_000;

export async function survey(
  swarm: "docker" | "ours",
  clients: readonly TarEntry[],
): Promise<readonly Answer[]> {
  const options = { files: hostFiles };
  const hosts = await (swarm === "docker"
    ? ContainerHosts.startDocker("dnd", hostNames, options)
    : ContainerHosts.start("dno", hostNames, options));
  const lab = new SurveyLab(hosts, swarm === "docker");
  try {
    await lab.prepare(clients);
    await lab.deploy();
    await lab.makeHealthy();
    const replaced = await lab.injectFaults();
    await lab.waitForPropagation();
    return [...(await lab.askAll(replaced)), ...(await lab.askAtStart())];
  } catch (error) {
    throw new Error(`${swarm}: ${describeError(error)}`, { cause: error });
  } finally {
    await lab.destroy();
  }
}

class SurveyLab {
  readonly #hosts: ContainerHosts;
  readonly #cli: (...words: readonly string[]) => Promise<string>;
  readonly #caller: ControlCaller;
  readonly #upstreams: ChildProcess[] = [];

  constructor(hosts: ContainerHosts, isDocker: boolean) {
    const manager = hosts.engine("one");
    const socketPath = isDocker ? manager.controlSocketPath : hosts.local.manager.controlSocket;
    this.#hosts = hosts;
    this.#cli = (...words) => (isDocker ? manager.docker(...words) : hosts.local.mustCtl(...words));
    this.#caller = new ControlCaller({ socketPath, timeoutMs: callTimeoutMs });
  }

  async destroy(): Promise<void> {
    this.#caller.close();
    for (const upstream of this.#upstreams) upstream.kill();
    await this.#hosts.destroy();
  }

  async prepare(clients: readonly TarEntry[]): Promise<void> {
    const { refusing, stub, host, engine, service } = upstreams;
    for (const address of [refusing, host, engine, service]) {
      await this.#hosts.runOutside("ip", "address", "add", `${address}/24`, "dev", "eth0");
    }
    const outside = await this.#hosts.launcherOutside();
    this.#upstreams.push(
      await startUpstream(outside, [`${refusing}=refuse`, host, engine, service]),
    );
    this.#upstreams.push(await startUpstream(this.#hosts.engine("one").launcher, [stub]));
    const entries = [...(await listTestImageFiles(image)), ...clients];
    for (const { socketPath } of this.#hosts.engines.values()) {
      await importImage(socketPath, { name: image, entries });
    }
  }

  async deploy(): Promise<void> {
    for (const [name, flags] of Object.entries(networks)) {
      await this.#cli("network", "create", "--driver", "overlay", ...flags, name);
    }
    const services = workloads.filter(({ kind }) => kind !== "stack" && kind !== "standalone");
    for (const service of services) await this.#cli(...toServiceCreate(service));
    const stacks = Map.groupBy(
      workloads.filter(({ kind }) => kind === "stack"),
      ({ name }) => name.replace(/_.*/, ""),
    );
    for (const [stack, members] of stacks) {
      const file = join(this.#hosts.local.directory, `${stack}.yml`);
      writeFileSync(file, toComposeFile(stack, members));
      await this.#cli("stack", "deploy", "--compose-file", file, "--resolve-image", "never", stack);
    }
    // A network exists on a swarmd node only while one of the node's tasks is attached to it.
    await this.#waitForContainers(services);
    for (const workload of workloads.filter(({ kind }) => kind === "standalone")) {
      for (const host of workload.hosts) {
        await this.#hosts.engine(host).docker("run", "--detach", ...toRun(workload));
      }
    }
    await this.#waitForContainers(workloads);
  }

  /**
   * Docker's agent subscribes to health events only after a container has started, and again once the task is running.
   * It never recovers from a missed event, so health changes only after all containers have started.
   */
  async makeHealthy(): Promise<void> {
    for (const host of hostNames) {
      const { id } = await this.#waitFor(`ailing@${host}`);
      await this.#hosts.engine(host).docker("exec", id, "touch", "/healthy");
    }
    const countRunning = async (): Promise<string> => {
      const { services } = await this.#caller.must("ListServices", {});
      const { tasks } = await this.#caller.must("ListTasks", {});
      const id = services.find(({ spec }) => spec.annotations.name === "ailing")?.id;
      return String(
        tasks.filter(({ serviceId, status }) => serviceId === id && status.state === "RUNNING")
          .length,
      );
    };
    await this.#hosts.until("both tasks of ailing to run", countRunning, /^2$/);
    // Some engines ignore that an endpoint is disabled if that is the first gossip about it to reach a host.
    const witness = await this.#waitFor("one-network@one");
    const lookup: Lookup = { client: "udp", type: "A", name: "tasks.ailing" };
    await until(`${witness.symbol} to resolve both tasks of ailing`, async () => {
      const { records } = readResponses(await this.#exec(witness, [lookup]))(lookup);
      return records.length === 2 ? [] : [`${lookup.name} (got ${records})`];
    });
  }

  /** Makes one task unhealthy and kills another. Returns the killed container once it has been replaced. */
  async injectFaults(): Promise<Container> {
    const engine = this.#hosts.engine("two");
    const ailing = await this.#waitFor("ailing@two", ({ health }) => health === "healthy");
    const killed = await this.#waitFor("restarted@two");
    await engine.docker("exec", ailing.id, "rm", "/healthy");
    await engine.docker("kill", killed.id);
    await this.#waitFor("ailing@two", ({ health }) => health === "unhealthy");
    await this.#waitFor("restarted@two", ({ id }) => id !== killed.id);
    return killed;
  }

  /**
   * Waits until each host resolves the healthy containers on each network, checked from one container per host and
   * network.
   */
  async waitForPropagation(): Promise<void> {
    const { containers } = await this.#readInventory();
    const seen = new Set<string>();
    for (const witness of containers.toSorted((a, b) => a.addresses.size - b.addresses.size)) {
      const unseen = [...witness.addresses.keys()].filter(
        (network) => network !== "ingress" && !seen.has(`${witness.host} ${network}`),
      );
      for (const network of unseen) seen.add(`${witness.host} ${network}`);
      const targets = workloads.filter(({ networks }) =>
        networks.some((name) => unseen.includes(name)),
      );
      if (targets.length > 0) await this.#waitUntilKnown(witness, targets, containers);
    }
  }

  async askAll(replaced: Container): Promise<readonly Answer[]> {
    const inventory = await this.#readInventory();
    const questions = listQuestions(inventory, replaced);
    const askers = inventory.containers.filter((container) =>
      workloads.some(({ name, asks }) => asks && name === container.workload),
    );
    const answers: Answer[] = [];
    for (const asker of askers) {
      const output = await this.#exec(asker, questions);
      answers.push(...toAnswers(asker.symbol, questions, output, inventory));
    }
    return answers;
  }

  /** Starts a task and a standalone container whose first action is a lookup. */
  async askAtStart(): Promise<readonly Answer[]> {
    const engine = this.#hosts.engine("one");
    const script = `"$@"; echo done; exec ${idle.join(" ")}`;
    const command = ["sh", "-c", script, "sh", ...toCommand(firstQuestions)];
    const task: Workload = { name: "new-task", hosts: ["one"], networks: ["front"] };
    const standalone: Workload = { ...task, name: "new-standalone" };
    await this.#cli(...toServiceCreate(task, command));
    await engine.docker("run", "--detach", ...toRun(standalone, command));
    const inventory = await this.#readInventory();
    const answers: Answer[] = [];
    for (const { name } of [task, standalone]) {
      const { id, symbol } = await this.#waitFor(`${name}@one`);
      const output = await this.#hosts.until(
        `the lookups of ${name}`,
        () => engine.docker("logs", id),
        /^done$/m,
      );
      answers.push(...toAnswers(symbol, firstQuestions, output, inventory));
    }
    return answers;
  }

  async #waitUntilKnown(
    witness: Container,
    targets: readonly Workload[],
    containers: readonly Container[],
  ): Promise<void> {
    const expectations = targets.flatMap((workload) => {
      const name = workload.kind === "standalone" ? workload.name : `tasks.${workload.name}`;
      const healthy = containers.filter(
        (one) => one.workload === workload.name && isHealthy(workload, one.host),
      );
      const lookup: Lookup = { client: "udp", type: "A", name };
      return healthy.length === 0 ? [] : [{ lookup, healthy }];
    });
    await until(`${witness.symbol} to find its neighbours`, async () => {
      const responseTo = readResponses(
        await this.#exec(
          witness,
          expectations.map(({ lookup }) => lookup),
        ),
      );
      const pending = expectations.filter(({ lookup, healthy }) => {
        const { records } = responseTo(lookup);
        const isListed = ({ addresses }: Container): boolean =>
          [...addresses.values()].some((one) => records.includes(one));
        return records.length !== healthy.length || !healthy.every(isListed);
      });
      return pending.map(({ lookup }) => `${lookup.name} (got ${responseTo(lookup).records})`);
    });
  }

  async #waitForContainers(wanted: readonly Workload[]): Promise<void> {
    for (const { name, hosts } of wanted) {
      for (const host of hosts) await this.#waitFor(`${name}@${host}`);
    }
  }

  async #waitFor(symbol: string, isReady = (_: Container): boolean => true): Promise<Container> {
    const [workload] = symbol.split("@");
    const find = async (): Promise<Container | undefined> =>
      (await listContainers(this.#hosts, workload)).find(
        (one) => one.symbol === symbol && isReady(one),
      );
    return await waitUntil(find, { what: `the container ${symbol}`, timeoutMs: waitTimeoutMs });
  }

  async #readInventory(): Promise<Inventory> {
    return {
      containers: await listContainers(this.#hosts),
      virtualIps: await listVirtualIps(this.#caller),
    };
  }

  #exec({ host, id }: Container, lookups: readonly Lookup[]): Promise<string> {
    return this.#hosts.engine(host).docker("exec", id, ...toCommand(lookups));
  }
}

/** Waits until nothing is pending. A timeout error lists what still is. */
async function until(what: string, listPending: () => Promise<readonly string[]>): Promise<void> {
  let pending: readonly string[] = [];
  const check = async (): Promise<true | undefined> => {
    pending = await listPending();
    return pending.length === 0 || undefined;
  };
  await waitUntil(check, { what, timeoutMs: waitTimeoutMs }).catch((error: unknown) => {
    throw new Error(`${describeError(error)}; pending: ${pending.join(", ")}`, { cause: error });
  });
}

function toAnswers(
  asker: string,
  questions: readonly Question[],
  output: string,
  inventory: Inventory,
): readonly Answer[] {
  const [responseTo, normalize] = [readResponses(output), makeNormalizer(inventory)];
  return questions.map((question) => ({
    asker,
    question,
    response: normalize(responseTo(question)),
  }));
}
