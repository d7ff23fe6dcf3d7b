// Test hosts that each run Docker Engine and swarmd in a typical setup: dockerd at its default paths, a firewall that
// drops forwarded packets by default, and one shared network.

import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow, waitUntil } from "../base/run.ts";
import type { UnpackedEngine } from "../debian/debian-engine.ts";
import { ensureTestImage } from "../images/test-image.ts";
import { LocalNode, type NodePlace } from "../swarm/local-node.ts";
import { LocalSwarm, testHeartbeatSeconds } from "../swarm/local-swarm.ts";
import { makeTestDir, type TestDir } from "../swarm/swarmd-run.ts";
import { GoEngine, type HostFiles } from "./go-engine.ts";
import type { NatRouter } from "./nat-router.ts";
import { NetworkLab } from "./network-lab.ts";

const waitTimeoutMs = 60_000;
/** The path is the same on every host, but each host has its own engine. */
const engineSocket = "/run/docker/engine.sock";

/**
 * Entering a PID namespace requires a fork, so the program is not the process that we spawn. This wrapper forwards
 * signals to the program and kills it when the wrapper is killed.
 */
const enterAndWait = `
setpriv --pdeathsig KILL nsenter --target "$(cat "$0")" --mount --net --pid -- \
  setpriv --pdeathsig KILL "$@" &
entered=$!
trap 'pkill -TERM -P $entered' TERM INT
while ! wait $entered && kill -0 $entered 2> /dev/null; do :; done
`;

/**
 * Each host needs its own directories for named network namespaces and WireGuard sockets. The entries inherited from the
 * real machine are unmounted, because the engine uses the first mount that it finds. This is a single script because
 * benchmarks count its time against the agents that start after it.
 */
const configureHost = `
iptables -P FORWARD DROP
for dir in /run/netns /run/wireguard; do
  umount --recursive $dir 2> /dev/null || true
  mount -t tmpfs -o X-mount.mkdir tmpfs $dir
done
`;

export interface HostsOptions {
  /** The number of managers, one by default. The remaining hosts are workers. */
  readonly managers?: number;
  /** Flags for every swarmd. */
  readonly flags?: readonly string[];
  /** The swarmd of another release, which each node runs until `upgrade` is called. */
  readonly swarmd?: string | undefined;
  /** The default is `testHeartbeatSeconds`. Benchmarks, and tests of failure detection, set their own. */
  readonly heartbeatSeconds?: number;
  /** Configuration files by host name. */
  readonly files?: Readonly<Record<string, HostFiles>>;
  /** The name of the NAT router in front of a host, by host name. */
  readonly routers?: Readonly<Record<string, string>>;
  /** Allows `GoEngine.crash`. */
  readonly restartsEngines?: boolean;
  /** The host whose engine has its own mount namespace. Requires `restartsEngines`. */
  readonly confined?: string;
  /** Runs instead of the installed engine. */
  readonly engine?: UnpackedEngine | undefined;
  /** Runs before a host boots for the first time. */
  readonly prepare?: (host: GoEngine) => Promise<void>;
}

/** The heartbeat period of a real swarm. */
export const productionHeartbeat: HostsOptions = { heartbeatSeconds: 5 };

export class ContainerHosts {
  readonly local: LocalSwarm;
  readonly engines = new Map<string, GoEngine>();
  /** The swarmd nodes that joined a Docker swarm. */
  readonly #joined: LocalNode[] = [];
  readonly #lab: NetworkLab;
  readonly #dir: TestDir;
  readonly #options: HostsOptions;
  #outside: NodePlace | undefined;

  private constructor(lab: NetworkLab, dir: TestDir, options: HostsOptions) {
    const { flags = [], swarmd, heartbeatSeconds = testHeartbeatSeconds } = options;
    this.#options = options;
    this.#lab = lab;
    this.#dir = dir;
    this.local = new LocalSwarm({
      directory: dir.path,
      flags: ["--engine-addr", `unix://${engineSocket}`, ...flags],
      swarmd,
      heartbeatSeconds,
      place: (name) => this.#place(name),
    });
  }

  static async start(
    tag: string,
    names: readonly string[],
    options: HostsOptions = {},
  ): Promise<ContainerHosts> {
    const { managers = 1 } = options;
    const hosts = new ContainerHosts(await NetworkLab.create(tag), makeTestDir(), options);
    try {
      for (const name of names.slice(0, managers)) await hosts.local.startManager(name);
      for (const name of names.slice(managers)) await hosts.local.startWorker(name);
      return hosts;
    } catch (error) {
      await hosts.destroy();
      throw error;
    }
  }

  /** Runs `docker swarm init` on the first host and joins the others as managers. */
  static async startDocker(
    tag: string,
    names: readonly string[],
    options: Pick<HostsOptions, "files"> = {},
  ): Promise<ContainerHosts> {
    const hosts = new ContainerHosts(await NetworkLab.create(tag), makeTestDir(), options);
    try {
      const [first = "", ...others] = names;
      const founder = await hosts.startEngine(first);
      await founder.initSwarm();
      for (const name of others) {
        const engine = await hosts.startEngine(name);
        await engine.joinSwarm(`${founder.address}:2377`, await founder.joinToken("manager"));
      }
      return hosts;
    } catch (error) {
      await hosts.destroy();
      throw error;
    }
  }

  /** Adds a host that runs swarmd and joins it to the swarm created by `startDocker`. */
  async joinDocker(name: string, role: "worker" | "manager" = "worker"): Promise<LocalNode> {
    const { address, token } = await this.#findEntrance(role);
    const place = await this.#place(name);
    const joining = ["--join-addr", `${address}:2377`, "--join-token", token];
    const serving = role === "manager" ? ["--listen-remote-api", place.address] : [];
    const flags = [...joining, ...serving, "--engine-addr", `unix://${engineSocket}`];
    const node = new LocalNode({ name, directory: this.#dir.path, place, flags });
    this.#joined.push(node);
    node.start();
    return node;
  }

  /** Adds a host whose engine joins as a worker in Docker's swarm mode, without swarmd. */
  async addDocker(name: string): Promise<GoEngine> {
    const engine = await this.startEngine(name);
    await engine.joinSwarm(this.local.managerAddress, await this.local.joinToken("worker"));
    return engine;
  }

  async destroy(): Promise<void> {
    await Promise.all(this.#joined.map((node) => node.stop()));
    await this.local.stopAll();
    for (const engine of this.engines.values()) await engine.destroy();
    await this.#lab.destroy();
    this.#dir.remove();
  }

  engine(name: string): GoEngine {
    const engine = this.engines.get(name);
    if (engine === undefined) throw new Error(`there is no host ${name}`);
    return engine;
  }

  segmentLinks(): Promise<void> {
    return this.#lab.segmentLinks();
  }

  router(name: string): Promise<NatRouter> {
    return this.#lab.router(name);
  }

  /** Runs a program in a task's container, on whichever host runs the task. */
  async exec(task: string, ...command: readonly string[]): Promise<string> {
    const { container, engine } = await this.#find(task);
    return await engine.docker("exec", container, ...command);
  }

  /** Returns the command prefix that runs a host program in a task's network namespace. */
  async launcherOf(task: string): Promise<readonly string[]> {
    const { container, engine } = await this.#find(task);
    const pid = await engine.docker("inspect", "--format", "{{.State.Pid}}", container);
    const onHost = ["nsenter", "--target", String(engine.pid), "--mount", "--pid", "--"];
    return [...onHost, "nsenter", "--target", pid.trim(), "--net", "--"];
  }

  /** Returns a task's IP address. `network` is required if the task is attached to several networks. */
  async addressOf(task: string, network?: string): Promise<string> {
    const { container, engine } = await this.#find(task);
    const networks = ".NetworkSettings.Networks";
    const format =
      network === undefined
        ? `{{range ${networks}}}{{.IPAddress}}{{end}}`
        : `{{(index ${networks} "${network}").IPAddress}}`;
    return (await engine.docker("inspect", "--format", format, container)).trim();
  }

  /** Counts a service's running containers across all hosts. Returns the count as a string. */
  async countContainers(service: string): Promise<string> {
    const running = [...this.engines.values()].filter(({ pid }) => pid > 0);
    const found = await Promise.all(
      running.map((engine) => engine.findContainers(`^${service}\\.`)),
    );
    return String(found.flat().length);
  }

  /** Runs a program directly on a host. */
  async runOn(name: string, ...command: readonly string[]): Promise<string> {
    const where = ["--target", String(this.engine(name).pid), "--mount", "--net", "--"];
    return (await runOrThrow("nsenter", [...where, ...command])).stdout;
  }

  /** Runs a program on an extra machine outside the swarm. */
  async runOutside(...command: readonly string[]): Promise<string> {
    const [program = "", ...words] = [...(await this.launcherOutside()), ...command];
    return (await runOrThrow(program, words)).stdout.trim();
  }

  /** Returns the command prefix that runs a program on the machine outside the swarm. */
  async launcherOutside(): Promise<readonly string[]> {
    this.#outside ??= await this.#lab.add("outside");
    return this.#outside.launcher;
  }

  /** Lists a host's named network namespaces. */
  async listNamespaces(name: string): Promise<string> {
    return (await this.runOn(name, "ls", "/run/netns")).trim();
  }

  /** Polls until the result of `ask` matches. For a condition in the store, use `local.api` or `local.untilOutput`. */
  async until(
    what: string,
    ask: () => Promise<string>,
    wanted: RegExp,
    timeoutMs: number = waitTimeoutMs,
  ): Promise<string> {
    let last = "";
    const check = async (): Promise<string | undefined> => {
      last = await ask().catch(String);
      return wanted.test(last) ? last : undefined;
    };
    return await waitUntil(check, { what, timeoutMs }).catch((error) => {
      throw new Error(`${error}; last: ${last}`);
    });
  }

  /** Simulates a power cycle: kills everything on a host and boots it again. */
  async restart(name: string): Promise<void> {
    const { node, engine } = await this.#end(name);
    await engine.start();
    await this.#configure(engine);
    await ensureTestImage(engine.socketPath);
    node?.start();
  }

  /** Simulates losing a host: disconnects it and kills everything on it. */
  async lose(name: string): Promise<void> {
    await this.runOn(name, "ip", "link", "set", "eth0", "down");
    await this.#end(name);
  }

  /** Pulls the host's cable. The result plugs it in again. */
  unplug(name: string): Promise<() => Promise<void>> {
    return this.#lab.unplug(name);
  }

  /** `rate` is in the syntax of tc, such as "40mbit". */
  limitDownlink(name: string, rate: string): Promise<void> {
    return this.#lab.limitDownlink(name, rate);
  }

  /** Boots a lost host with an empty network configuration. Does not wait for its swarm. */
  async powerOn(name: string): Promise<void> {
    const engine = this.engine(name);
    await this.#lab.renew(name);
    await engine.boot();
    await this.#configure(engine);
    this.local.nodes.find((node) => node.name === name)?.start();
  }

  async #end(name: string): Promise<{ readonly node?: LocalNode; readonly engine: GoEngine }> {
    const node = this.local.nodes.find((other) => other.name === name);
    const engine = this.engine(name);
    await engine.kill();
    await node?.stop("SIGKILL");
    return { engine, ...(node && { node }) };
  }

  async #find(task: string): Promise<{ readonly engine: GoEngine; readonly container: string }> {
    for (const engine of [...this.engines.values()].filter(({ pid }) => pid > 0)) {
      const [container] = await engine.findContainers(`^${task}\\.`);
      if (container !== undefined) return { engine, container };
    }
    throw new Error(`there is no container of ${task}`);
  }

  /** Finds an engine that is still a manager, since some may have been demoted. */
  async #findEntrance(
    role: "worker" | "manager",
  ): Promise<{ readonly address: string; readonly token: string }> {
    for (const engine of this.engines.values()) {
      const token = await engine.joinToken(role).catch(() => undefined);
      if (token !== undefined) return { address: engine.address, token };
    }
    throw new Error("no manager of Docker's is left");
  }

  async #place(name: string): Promise<NodePlace> {
    const engine = this.engines.get(name) ?? (await this.startEngine(name));
    const launcher = ["sh", "-c", enterAndWait, hostFileOf(engine)];
    return { address: `${engine.address}:4242`, launcher };
  }

  /** Adds a host that runs only an engine. */
  async startEngine(name: string): Promise<GoEngine> {
    const router = this.#options.routers?.[name];
    const place = await this.#lab.add(
      name,
      router === undefined ? undefined : await this.router(router),
    );
    const { files, restartsEngines: isRestarted, engine: unpacked, prepare } = this.#options;
    const isConfined = name === this.#options.confined;
    const engine = new GoEngine({
      name,
      place,
      files: files?.[name],
      isRestarted,
      isConfined,
      unpacked,
    });
    this.engines.set(name, engine);
    await prepare?.(engine);
    await engine.start();
    await this.#configure(engine);
    await ensureTestImage(engine.socketPath);
    return engine;
  }

  async #configure(engine: GoEngine): Promise<void> {
    writeFileSync(hostFileOf(engine), String(engine.pid));
    symlinkSync(engine.socketPath, join(engine.path, "run", "engine.sock"));
    const within = ["--target", String(engine.pid), "--mount", "--net", "--pid", "--"];
    await runOrThrow("nsenter", [...within, "sh", "-ec", configureHost]);
  }
}

/** The file that holds the PID of the host's init process, which changes on every boot. */
function hostFileOf({ path }: GoEngine): string {
  return join(path, "host.pid");
}
