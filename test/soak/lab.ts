// The swarm of the soak test: three managers and a worker behind NAT, and the workstation from which they are operated.
import { appendFileSync, cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Service, Task } from "../../packages/proto/gen/types.ts";
import { swarmctlOptions } from "../../scripts/lib/base/node-options.ts";
import { lastLines, type RunResult, run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { ContainerHosts, productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { Workstation } from "../../scripts/lib/hosts/workstation.ts";
import { ControlCaller } from "../../scripts/lib/swarm/control-caller.ts";
import { toSwarmctlCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { Host } from "./host.ts";

export const debugAddress = "127.0.0.1:6060";
const commandTimeoutMs = 300_000;
const routerName = "office";

/** A string is split at its spaces. */
type CommandLine = string | readonly string[];

const toWords = (line: CommandLine): readonly string[] =>
  typeof line === "string" ? line.split(" ") : line;

interface LabParts {
  readonly machines: ContainerHosts;
  readonly hosts: readonly Host[];
  readonly workstation: Workstation;
  /** A copy of the built programs, which later builds do not change. */
  readonly programs: string;
  readonly output: string;
  readonly sharedDirectory: string;
}

export class Lab {
  readonly machines: ContainerHosts;
  readonly hosts: readonly Host[];
  readonly workstation: Workstation;
  /** The directory for logs and samples. */
  readonly output: string;
  /** A file system that every host has mounted, and that swarmd does not take for a local disk. */
  readonly sharedDirectory: string;
  /** The manager whose daemons are never restarted, so that a leak has the whole run to show. Clients connect to it. */
  readonly witness: Host;
  readonly control: ControlCaller;
  readonly #programs: string;

  private constructor({
    machines,
    hosts,
    workstation,
    programs,
    output,
    sharedDirectory,
  }: LabParts) {
    this.machines = machines;
    this.hosts = hosts;
    this.workstation = workstation;
    this.output = output;
    this.sharedDirectory = sharedDirectory;
    this.#programs = programs;
    this.witness = hosts[0] as Host;
    this.control = new ControlCaller({
      socketPath: this.witness.node.controlSocket,
      timeoutMs: 20_000,
    });
  }

  static async start(output: string, cleanUp: (step: () => unknown) => void): Promise<Lab> {
    const { path: programs, remove } = makeTestDir();
    cleanUp(remove);
    for (const name of ["swarmd", "swarmctl"])
      cpSync(`packages/${name}/dist`, programs, { recursive: true });
    const machines = await ContainerHosts.start("sok", [], {
      ...productionHeartbeat,
      swarmd: join(programs, "swarmd.cjs"),
      flags: ["--listen-debug", debugAddress, "--listen-users", "0.0.0.0:4243"],
      routers: { "host-4": routerName },
      restartsEngines: true,
    });
    cleanUp(() => machines.destroy());
    const sharedDirectory = join(machines.local.directory, "shared");
    // A FUSE file system counts as shared storage.
    mkdirSync(sharedDirectory);
    await runOrThrow("bindfs", [sharedDirectory, sharedDirectory]);
    cleanUp(() => runOrThrow("umount", ["--lazy", sharedDirectory]));
    const hosts: Host[] = [];
    for (const name of ["host-1", "host-2", "host-3", "host-4"]) {
      const { local } = machines;
      const host = await Host.create(
        machines,
        await (hosts.length < 3 ? local.addManager(name) : local.startWorker(name)),
      );
      hosts.push(host);
      cleanUp(() => host.destroy(output));
      if (host.node.isRunning) await host.node.waitUntilReady();
      await host.install();
    }
    const workstation = await Workstation.start();
    cleanUp(() => workstation.engine.destroy());
    const lab = new Lab({ machines, hosts, workstation, programs, output, sharedDirectory });
    cleanUp(() => lab.control.close());
    for (const host of hosts) await lab.register(host);
    await lab.#routeClientToLan();
    return lab;
  }

  /** Records the node ID of a host that has joined, and lets it run the database. */
  async register(host: Host): Promise<void> {
    // A manager is ready before its agent has reported the host's name.
    const isRegistered = () => host.node.hasLogged("registered with a manager") || undefined;
    await host.node.waitFor("register", isRegistered);
    host.ids.push((await this.ctl(`node inspect ${host.name} --format {{.ID}}`)).trim());
    await this.ctl(`node update ${host.name} --label-add shop-db=true`);
  }

  async changeRouterAddress(): Promise<void> {
    const router = await this.machines.router(routerName);
    const address = router.address.replace(/\d+$/, (last) =>
      String(200 + ((Number(last) + 1) % 50)),
    );
    await router.changeAddress(address);
    await this.#routeClientToLan();
  }

  /** Lets the client test every host. The managers have no such route. */
  async #routeClientToLan(): Promise<void> {
    const { lan, address } = await this.machines.router(routerName);
    await this.machines.runOutside("ip", "route", "replace", `${lan}.0/24`, "via", address);
  }

  /** The hosts whose daemons may be restarted. */
  get restartable(): readonly Host[] {
    return this.hosts.filter((host) => host !== this.witness);
  }

  /** Runs swarmctl in the workstation's project directory. With `SWARM_CREDENTIAL`, it connects from outside, over TLS. */
  async tryCtl(
    line: CommandLine,
    variables: NodeJS.ProcessEnv = {},
    signal?: AbortSignal,
  ): Promise<RunResult> {
    const words = toWords(line);
    const program = [...swarmctlOptions, join(this.#programs, "swarmctl.cjs")];
    const isUser = "SWARM_CREDENTIAL" in variables;
    const [first = "", ...rest] = isUser
      ? [...(await this.machines.launcherOutside()), process.execPath, ...program]
      : [process.execPath, ...program, "--socket", this.control.socketPath];
    const flags = ["--timeout", `${commandTimeoutMs}ms`];
    const XDG_CONFIG_HOME = join(this.workstation.engine.path, "config");
    const DOCKER_HOST = `unix://${this.workstation.engine.socketPath}`;
    const log = join(this.output, "commands.log");
    appendFileSync(log, `${new Date().toISOString()} swarmctl ${words.join(" ")}\n`);
    const result = await run(first, [...rest, ...flags, ...words], {
      cwd: this.workstation.project,
      environment: {
        ...toSwarmctlCommand([]).environment,
        DOCKER_HOST,
        XDG_CONFIG_HOME,
        ...variables,
      },
      timeoutMs: 2 * commandTimeoutMs,
      signal,
    });
    appendFileSync(log, result.stderr + result.stdout.replace(/SWMCRED\S+/, "(credential)"));
    return result;
  }

  async ctl(line: CommandLine, variables: NodeJS.ProcessEnv = {}): Promise<string> {
    const { status, stdout, stderr } = await this.tryCtl(line, variables);
    if (status !== 0)
      throw new Error(`swarmctl ${toWords(line).join(" ")} failed:\n${lastLines(stderr, 5)}`);
    return stdout;
  }

  async findService(name: string): Promise<Service> {
    const { services } = await this.control.must("ListServices", { filters: { names: [name] } });
    if (services[0] === undefined) throw new Error(`there is no service ${name}`);
    return services[0];
  }

  /** The running containers of a service, in the order of their slots. */
  async listReplicas(service: string): Promise<readonly Replica[]> {
    const { id } = await this.findService(service);
    const { tasks } = await this.control.must("ListTasks", { filters: { serviceIds: [id] } });
    return tasks
      .filter(isRunning)
      .sort((left, right) => left.slot - right.slot)
      .map(({ nodeId, status }) => ({
        host: this.#hostOf(nodeId),
        container: status.container?.containerId ?? "",
      }));
  }

  async findReplica(service: string): Promise<Replica> {
    const [first] = await this.listReplicas(service);
    if (first === undefined) throw new Error(`${service} has no running task`);
    return first;
  }

  async listServicesOn(host: Host): Promise<readonly string[]> {
    const { services } = await this.control.must("ListServices", {});
    const { tasks } = await this.control.must("ListTasks", { filters: { nodeIds: [host.id] } });
    return services
      .filter(({ id }) => tasks.some((task) => task.serviceId === id && isRunning(task)))
      .map(({ spec }) => spec.annotations.name);
  }

  async findLeader(): Promise<Host> {
    const { nodes } = await this.control.must("ListNodes", {});
    return this.#hostOf(nodes.find(({ managerStatus }) => managerStatus?.leader)?.id);
  }

  #hostOf(nodeId: string | undefined): Host {
    const host = this.hosts.find(({ id }) => id === nodeId);
    if (host === undefined) throw new Error(`no host has the node ID ${nodeId}`);
    return host;
  }
}

export interface Replica {
  readonly host: Host;
  readonly container: string;
}

export function isRunning({ status, desiredState }: Task): boolean {
  return status.state === "RUNNING" && desiredState === "RUNNING";
}
