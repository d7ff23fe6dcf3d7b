// Two hosts, a manager and a worker, that run a server and its clients on an overlay network.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Timestamp } from "../../../packages/proto/gen/types.ts";
import { run, runOrThrow, say } from "../../lib/base/run.ts";
import { ContainerHosts, productionHeartbeat } from "../../lib/hosts/container-hosts.ts";
import { startUpstream } from "../../lib/hosts/dns-upstream.ts";
import { dockerCaller, dockerServer, startDockerOverlay } from "./docker-overlay.ts";
import { type Memory, readSwarmdMemory } from "./swarmd-memory.ts";

const program = join(import.meta.dirname, "peer-program.ts");
const questionsProgram = join(import.meta.dirname, "questions-program.ts");
const image = "swarmkit-test:latest";
const [near, far] = ["one", "two"] as const;
const port = 5001;
/** The service's published port on the routing mesh. */
const publishedPort = 8001;
/** From the range reserved for benchmarks (RFC 2544), to avoid conflicts. */
const bareAddresses = { [near]: "198.18.0.1", [far]: "198.18.0.2" } as const;
const firstAnswerMsMax = 50_000;
/** A mock DNS server on a third machine. */
const upstream = "192.0.2.53";
const files = { "resolv.conf": `nameserver ${upstream}\n` };
/** The server and one client. */
const workerTasksCount = 2;

/** A network path: where the client runs, and the address that it connects to. */
export interface Way {
  readonly name: string;
  readonly launcher: readonly string[];
  readonly address: string;
  readonly port: number;
}

export class TwoHosts {
  readonly #hosts: ContainerHosts;
  readonly #servers: ChildProcess[] = [];

  private constructor(hosts: ContainerHosts) {
    this.#hosts = hosts;
  }

  /** Pass `swarmd` to run the executable of another release. */
  static async start(swarmd?: string): Promise<TwoHosts> {
    const options = { ...productionHeartbeat, swarmd, files: { [near]: files, [far]: files } };
    const tag = swarmd === undefined ? "b" : "bb";
    const hosts = new TwoHosts(await ContainerHosts.start(tag, [near, far], options));
    try {
      await hosts.#prepare();
      return hosts;
    } catch (error) {
      await hosts.destroy();
      throw error;
    }
  }

  async destroy(): Promise<void> {
    for (const server of this.#servers) server.kill("SIGKILL");
    await this.#hosts.destroy();
  }

  /** Lists the paths between the hosts and within one host. */
  async listWays(): Promise<Readonly<Record<"across" | "within", readonly Way[]>>> {
    const service = await this.#resolve("server");
    const task = await this.#resolve("tasks.server");
    const fromTask = async (name: string): Promise<readonly Way[]> => {
      const launcher = await this.#hosts.launcherOf(`caller-${name}`);
      return [
        { name: "task to task", launcher, address: task, port },
        { name: "service address", launcher, address: service, port },
      ];
    };
    const mesh = (name: string): Way =>
      this.#fromHost(name, "mesh", this.#hosts.engine(name).address, publishedPort);
    return {
      across: [...(await fromTask(near)), mesh(near)],
      within: [...(await fromTask(far)), mesh(far)],
    };
  }

  /** Adds baseline paths that bypass swarmd: direct, plain VXLAN, and Docker's overlay network. */
  async addReferenceWays(): Promise<readonly Way[]> {
    for (const name of [near, far]) await this.#addBareVxlan(name);
    await this.#serve(this.#hosts.engine(far).launcher);
    await startDockerOverlay(this.#hosts, { worker: near, manager: far, image });
    await this.#serve(await this.#hosts.launcherOf(dockerServer));
    return [
      this.#fromHost(near, "host to host", this.#hosts.engine(far).address),
      this.#fromHost(near, "VXLAN alone", bareAddresses[far]),
      await this.#findDockerWay(),
    ];
  }

  /** Adds tasks until the worker has `count`. Each looks up a name, as an application does when it starts. */
  async fillWorker(count: number): Promise<void> {
    const flags = ["--network", "back", "--replicas", String(count - workerTasksCount)];
    await this.#create(
      "filler",
      far,
      ...flags,
      image,
      "sh",
      "-c",
      "nslookup server; exec sleep 100000",
    );
  }

  readWorkerMemory(): Memory {
    return readSwarmdMemory(this.#hosts.local.nodes.find(({ name }) => name === far)?.process?.pid);
  }

  /** Returns the DNS responses per second that a task on the worker gets from its resolver. */
  async measureDns(name: string, durationMs: number): Promise<number> {
    const [first = "", ...words] = await this.#hosts.launcherOf(`caller-${far}`);
    const question = ["0.0.0.0", "127.0.0.11", String(durationMs), name];
    const { stdout } = await runOrThrow(first, [
      ...words,
      process.execPath,
      questionsProgram,
      ...question,
    ]);
    return Number(stdout);
  }

  /** Returns bytes per second for `stream`, and connections per second for `connect`. */
  async measure(
    kind: "stream" | "connect" | "first",
    way: Omit<Way, "name">,
    durationMs: number,
  ): Promise<number> {
    const { address, launcher } = way;
    const [first = "", ...words] = [...launcher, process.execPath, program, kind, address];
    const { stdout } = await runOrThrow(first, [...words, String(way.port), String(durationMs)]);
    return Number(stdout);
  }

  /**
   * Returns the milliseconds from a new task running on the far host until it responds on the near host's published
   * port.
   */
  async measureFirstAnswer(round: number): Promise<number> {
    const { address, launcher } = this.#hosts.engine(near);
    const [name, published] = [`late-${round}`, 8100 + round];
    const answering = ["sh", "-c", "exec nc -ll -p 80 -e cat"];
    const [answeredAtMs] = await Promise.all([
      this.measure("first", { address, launcher, port: published }, firstAnswerMsMax),
      this.#create(name, far, "--publish", `${published}:80`, image, ...answering),
    ]);
    const [task] = await this.#hosts.local.list<ListedTask>("service", "ps", name);
    if (task === undefined) throw new Error(`service ${name} has no task`);
    const { nanos, seconds } = task.status.timestamp;
    return answeredAtMs - (seconds * 1000 + nanos / 1e6);
  }

  async #prepare(): Promise<void> {
    await this.#hosts.local.mustCtl("network", "create", "back");
    const published = ["--publish", `${publishedPort}:${port}`];
    await this.#create("server", far, "--network", "back", ...published, image, "sleep", "100000");
    for (const name of [near, far]) {
      await this.#create(`caller-${name}`, name, "--network", "back", image, "sleep", "100000");
    }
    await this.#serve(await this.#hosts.launcherOf("server"));
    await this.#hosts.runOutside("ip", "address", "add", `${upstream}/24`, "dev", "eth0");
    this.#servers.push(await startUpstream(await this.#hosts.launcherOutside(), [upstream]));
  }

  #fromHost(host: string, name: string, address: string, to = port): Way {
    return { name, launcher: this.#hosts.engine(host).launcher, address, port: to };
  }

  async #findDockerWay(): Promise<Way> {
    const launcher = await this.#hosts.launcherOf(dockerCaller);
    const address = await this.#hosts.addressOf(dockerServer);
    return { name: "Docker's overlay", launcher, address, port };
  }

  async #create(name: string, host: string, ...words: readonly string[]): Promise<void> {
    const where = ["--constraint", `node.hostname==${host}`];
    await this.#hosts.local.mustCtl("service", "create", "--name", name, ...where, ...words);
  }

  async #addBareVxlan(name: typeof near | typeof far): Promise<void> {
    const remote = this.#hosts.engine(name === near ? far : near).address;
    const ip = (...words: readonly string[]) => this.#hosts.runOn(name, "ip", ...words);
    const kind = ["type", "vxlan", "id", "77", "dstport", "4799", "remote", remote];
    await ip("link", "add", "bare", ...kind, "dev", "eth0");
    await ip("addr", "add", `${bareAddresses[name]}/24`, "dev", "bare");
    await ip("link", "set", "bare", "up");
  }

  /** Starts a server that uses CUBIC, the Linux default, regardless of the host's congestion control setting. */
  async #serve(launcher: readonly string[]): Promise<void> {
    const [enter = "", ...rest] = [...launcher, "sysctl", "-qw"];
    const { status } = await run(enter, [...rest, "net.ipv4.tcp_congestion_control=cubic"]);
    if (status !== 0)
      say(
        "networks: CUBIC is not allowed on this machine; using its configured congestion control",
      );
    const [first = "", ...words] = [...launcher, process.execPath, program, "serve", String(port)];
    const server = spawn(first, words, { stdio: ["ignore", "pipe", "inherit"] });
    this.#servers.push(server);
    await once(server.stdout, "data");
  }

  /** Resolves a name from inside a task. */
  async #resolve(name: string): Promise<string> {
    const ask = () => this.#hosts.exec(`caller-${near}`, "nslookup", "-type=a", name);
    const output = await this.#hosts.until(`the address of ${name}`, ask, /^Address: 10\./m);
    return /^Address: ([\d.]+)$/m.exec(output)?.[1] ?? "";
  }
}

interface ListedTask {
  readonly status: { readonly timestamp: Timestamp };
}
