// Two hosts, a manager and a worker, that run a server and its clients on an overlay network.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Timestamp } from "../../../packages/proto/gen/types.ts";
import { runOrThrow } from "../../lib/base/run.ts";
import { ContainerHosts, productionHeartbeat } from "../../lib/hosts/container-hosts.ts";
import { startUpstream } from "../../lib/hosts/dns-upstream.ts";
import type { Memory } from "../everyday/footprint.ts";
import { readSwarmdMemory } from "./swarmd-memory.ts";
import { type NetworkPath, streamPort } from "./throughput.ts";

const program = join(import.meta.dirname, "peer-program.ts");
const questionsProgram = join(import.meta.dirname, "questions-program.ts");
const image = "swarmkit-test:latest";
const [near, far] = ["one", "two"] as const;
const port = 5001;
/** The service's published port on the routing mesh. */
const publishedPort = 8001;
const firstAnswerMsMax = 50_000;
/** A mock DNS server on a third machine. */
const upstream = "192.0.2.53";
const files = { "resolv.conf": `nameserver ${upstream}\n` };
/** The server and one client. */
const workerTasksCount = 2;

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
  async listPaths(): Promise<Readonly<Record<"across" | "within", readonly NetworkPath[]>>> {
    const service = await this.#resolve("server");
    const task = await this.#resolve("tasks.server");
    const server = await this.#hosts.launcherOf("server");
    const from = async (host: string): Promise<readonly NetworkPath[]> => {
      const client = await this.#hosts.launcherOf(`caller-${host}`);
      const { address, launcher } = this.#hosts.engine(host);
      return [
        { name: "task to task", client, server, address: task },
        { name: "virtual IP", client, server, address: service },
        { name: "mesh", client: launcher, server, address, port: publishedPort },
      ];
    };
    return { across: await from(near), within: await from(far) };
  }

  segmentLinks(): Promise<void> {
    return this.#hosts.segmentLinks();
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

  /** Returns connections per second for `connect`, and the time of the first response for `first`. */
  async measure(
    kind: "connect" | "first",
    { address, client, port: to = port }: Omit<NetworkPath, "name" | "server">,
    durationMs: number,
  ): Promise<number> {
    const [first = "", ...words] = [...client, process.execPath, program, kind, address];
    const { stdout } = await runOrThrow(first, [...words, String(to), String(durationMs)]);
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
      this.measure("first", { address, client: launcher, port: published }, firstAnswerMsMax),
      this.#create(name, far, "--publish", `${published}:80`, image, ...answering),
    ]);
    const [task] = await this.#hosts.local.list<ListedTask>("service", "ps", name);
    if (task === undefined) throw new Error(`service ${name} has no task`);
    const { nanos, seconds } = task.status.timestamp;
    return answeredAtMs - (seconds * 1000 + nanos / 1e6);
  }

  async #prepare(): Promise<void> {
    await this.#hosts.local.mustCtl("network", "create", "back");
    const published = ["--publish", `${publishedPort}:${streamPort}`];
    await this.#create("server", far, "--network", "back", ...published, image, "sleep", "100000");
    for (const name of [near, far]) {
      await this.#create(`caller-${name}`, name, "--network", "back", image, "sleep", "100000");
    }
    await this.#serve(await this.#hosts.launcherOf("server"));
    await this.#hosts.runOutside("ip", "address", "add", `${upstream}/24`, "dev", "eth0");
    this.#servers.push(await startUpstream(await this.#hosts.launcherOutside(), [upstream]));
  }

  async #create(name: string, host: string, ...words: readonly string[]): Promise<void> {
    const where = ["--constraint", `node.hostname==${host}`];
    await this.#hosts.local.mustCtl("service", "create", "--name", name, ...where, ...words);
  }

  async #serve(launcher: readonly string[]): Promise<void> {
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
