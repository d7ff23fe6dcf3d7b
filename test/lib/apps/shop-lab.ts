// Three hosts that run the reference application of examples/shop, and a fourth machine with its clients and the hosts'
// upstream DNS server. The tutorial's commands use a workstation's engine, and reach the manager through ssh.

import type { ChildProcess } from "node:child_process";
import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { formatShellLine } from "../../../packages/spec/src/parse/index.ts";
import { type RunResult, run, runOrThrow } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts, type HostsOptions } from "../../../scripts/lib/hosts/container-hosts.ts";
import { startUpstream } from "../../../scripts/lib/hosts/dns-upstream.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { makeSshHosts } from "../../../scripts/lib/hosts/own-ssh.ts";
import { installImage } from "../../../scripts/lib/images/install-image.ts";
import { buildPostgresImage } from "../../../scripts/lib/images/postgres-image.ts";
import { type ImportOptions, importImage } from "../../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../../scripts/lib/images/traefik-image.ts";
import type { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import { toNodeCommand, toSwarmctlCommand } from "../../../scripts/lib/swarm/local-swarm.ts";
import { Pebble } from "./pebble.ts";
import { buildBaseImage, buildRedisImage, buildWebImage } from "./shop-images.ts";
import { readTutorialStep } from "./shop-tutorial.ts";
import { type CallCounts, SteadyCaller } from "./steady-caller.ts";

export const hostNames = ["host-1", "host-2", "host-3"] as const;
export const databaseHost = "host-2";
/** The published ports of Traefik and of the application itself. */
export const ports = { traefik: 80, web: 8000 } as const;
/** A name that the upstream DNS server knows. */
export const external = { name: "wiki.corp.test", address: "203.0.113.1" } as const;

/** Each host has its own. */
const apiDirectory = "/etc/docker";
/** The address of the fourth machine. */
const upstreamAddress = "192.0.2.4";
const deployTimeoutMs = 120_000;
/** Each request opens a connection to PostgreSQL, which is expensive. */
const requestEveryMs = 200;

/** The application's answer to `GET /`. */
export interface ShopStatus {
  readonly release: string;
  readonly replica: string;
  readonly orders: number;
  readonly visits: number;
}

export class ShopLab {
  readonly hosts: ContainerHosts;
  /** A copy of the example. */
  readonly directory: string;
  #upstream: ChildProcess | undefined;
  #pebble: Pebble | undefined;
  #ports: readonly number[] = [];
  readonly #workstation = new GoEngine({ name: "workstation" });
  /** The environment of the tutorial's shell. */
  readonly #variables: NodeJS.ProcessEnv = {
    DOCKER_API_DIR: apiDirectory,
    DOCKER_HOST: `unix://${this.#workstation.socketPath}`,
  };

  private constructor(hosts: ContainerHosts) {
    this.hosts = hosts;
    this.directory = join(hosts.local.directory, "shop");
  }

  /** Starts the hosts and gives them the public images. The application is not deployed yet. */
  static async start(
    options: Pick<
      HostsOptions,
      "managers" | "swarmd" | "flags" | "heartbeatSeconds" | "routers"
    > = {},
  ): Promise<ShopLab> {
    const hostFiles = { "resolv.conf": `nameserver ${upstreamAddress}\n` };
    const files = Object.fromEntries(hostNames.map((name) => [name, hostFiles]));
    const flags = [
      "--listen-docker-api-readonly",
      `unix://${apiDirectory}/docker.sock`,
      ...(options.flags ?? []),
    ];
    const lab = new ShopLab(
      await ContainerHosts.start("shp", hostNames, { ...options, flags, files }),
    );
    try {
      lab.#upstream = await startUpstream(await lab.hosts.launcherOutside(), [upstreamAddress]);
      await lab.importImage(await buildPostgresImage(), [databaseHost]);
      await lab.importImage(await buildRedisImage());
      await lab.#prepareDeployment();
      if (options.swarmd === undefined) await lab.keepServicesWithData();
      return lab;
    } catch (error) {
      await lab.destroy();
      throw error;
    }
  }

  async destroy(): Promise<void> {
    this.#upstream?.kill();
    this.#pebble?.stop();
    await this.hosts.destroy();
    await this.#workstation.destroy();
  }

  async importImage(image: ImportOptions, names: readonly string[] = hostNames): Promise<void> {
    await Promise.all(names.map((name) => installImage(this.hosts.engine(name), image)));
  }

  async keepServicesWithData(): Promise<void> {
    await this.runStep("swarmctl cluster update --sticky-volumes");
  }

  /** Joins a worker that has the images of the services without constraints. */
  async addHost(name: string, release: string): Promise<void> {
    await (await this.hosts.local.startWorker(name)).waitUntilReady();
    await this.importImage(await buildWebImage(release), [name]);
    await this.importImage(await buildRedisImage(), [name]);
  }

  /** Runs the commands of a tutorial step and returns their output. */
  async runStep(script: string): Promise<string> {
    const { environment } = toNodeCommand(this.hosts.local.manager, []);
    const { stdout } = await runOrThrow("sh", ["-ec", (await this.#defineCommands()) + script], {
      cwd: this.directory,
      environment: { ...environment, ...this.#variables },
      timeoutMs: 2 * deployTimeoutMs,
    });
    return stdout;
  }

  /** Runs swarmctl on the machine outside the swarm, where only `variables` can lead it to a manager. */
  async runAsUser(words: readonly string[], variables: NodeJS.ProcessEnv): Promise<RunResult> {
    const command = toSwarmctlCommand(["--timeout", `${deployTimeoutMs}ms`, ...words]);
    const [launcher = "", ...flags] = await this.hosts.launcherOutside();
    const own = { XDG_CONFIG_HOME: join(this.hosts.local.directory, "user"), ...variables };
    return await run(launcher, [...flags, process.execPath, ...command.words], {
      cwd: this.directory,
      environment: { ...command.environment, ...this.#variables, ...own },
      timeoutMs: 2 * deployTimeoutMs,
    });
  }

  /** Deploys the example with these additional Compose files, and waits until its tasks run. Later steps use the same files. */
  async deploy(files: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<void> {
    const COMPOSE_FILE = ["compose.yaml", ...files].join(":");
    this.#ports = files.includes("traefik.yaml") ? Object.values(ports) : [ports.web];
    Object.assign(this.#variables, variables, { COMPOSE_FILE });
    await this.runStep(readTutorialStep("Deploy the stack"));
  }

  async deployStack(name: string, files: readonly string[]): Promise<void> {
    const flags = ["--resolve-image", "never", ...files.flatMap((file) => ["-f", file])];
    const words = ["--timeout", `${deployTimeoutMs}ms`, "stack", "deploy", ...flags, name];
    const command = toNodeCommand(this.hosts.local.manager, words);
    await runOrThrow(process.execPath, command.words, {
      environment: command.environment,
      timeoutMs: 2 * deployTimeoutMs,
    });
  }

  /** The URLs of a published port on every host. */
  urlsOf(port: number): readonly string[] {
    return hostNames.map((name) => `http://${this.hosts.engine(name).address}:${port}/`);
  }

  /** Sends one request from outside; any status but a success is an error. */
  request(url: string, method = "GET"): Promise<string> {
    return this.hosts.runOutside("curl", "-fsS", "--max-time", "5", "--request", method, url);
  }

  /** Waits until every host answers on the deployed ports, and returns the answers. */
  async untilServing(): Promise<readonly ShopStatus[]> {
    const answers: ShopStatus[] = [];
    for (const url of this.#ports.flatMap((port) => this.urlsOf(port))) {
      answers.push(JSON.parse(await this.hosts.until(url, () => this.request(url), /^\{/)));
    }
    return answers;
  }

  async expectRelease(tag: string): Promise<void> {
    // The last of the old tasks stops after the command has returned.
    await this.hosts.until(
      "old tasks to stop",
      () => this.hosts.countContainers("shop_web"),
      /^3$/,
    );
    for (const status of await this.untilServing()) expect(status.release).toBe(tag);
  }

  /** The names of the containers that run and have passed their health check, if they have one. */
  async listContainers(): Promise<readonly string[]> {
    const lists = [...this.hosts.engines.values()].map((engine) =>
      engine.listContainers({ health: ["healthy", "none"] }),
    );
    return (await Promise.all(lists))
      .flat()
      .map(({ name }) => name)
      .filter((name) => !name.startsWith("swarmkit-volume-keeper-"))
      .sort();
  }

  async untilHealthy(containerCount: number): Promise<void> {
    const count = async (): Promise<string> => String((await this.listContainers()).length);
    await this.hosts.until("all tasks to be healthy", count, new RegExp(`^${containerCount}$`));
  }

  /** Restarts one swarmd after the other. */
  async restartEachNode(restart: (node: LocalNode) => Promise<void>): Promise<void> {
    for (const node of this.hosts.local.nodes) {
      await restart(node);
      await node.waitUntilReady();
      await this.untilServing();
    }
  }

  /**
   * Runs an action while clients call every host, on each port. Those of Traefik keep their connections, as browsers do,
   * and call the health route, which costs no database connection.
   */
  async underLoad(
    action: () => Promise<void>,
    path = "",
  ): Promise<Readonly<Record<keyof typeof ports, CallCounts>>> {
    const launcher = await this.hosts.launcherOutside();
    const call = (port: number, route: string, keeps: boolean): SteadyCaller =>
      new SteadyCaller(
        launcher,
        this.urlsOf(port).map((url) => url + route),
        { keeps, everyMs: requestEveryMs },
      );
    const [traefik, web] = [call(ports.traefik, "health", true), call(ports.web, path, false)];
    const stop = () => Promise.all([traefik.stop(), web.stop()]);
    await action().catch(async (error) => {
      await stop();
      throw error;
    });
    const counts = await stop();
    return { traefik: counts[0], web: counts[1] };
  }

  /** Gives the tutorial's gateway a CA, which finds every name at the first host. */
  async startPebble(): Promise<Pebble> {
    await this.importImage(await buildTraefikImage());
    this.#pebble = await Pebble.start(this.hosts, this.hosts.engine(hostNames[0]).address);
    return this.#pebble;
  }

  /** Lets deployments build the example's image, or one with another base. */
  async startWorkstation(base?: ImportOptions): Promise<void> {
    await this.#workstation.start();
    await importImage(this.#workstation.socketPath, base ?? (await buildBaseImage()));
  }

  /** Shell functions that direct the tutorial's commands to the lab. It has no registry, so a deployment does not resolve tags. */
  async #defineCommands(): Promise<string> {
    const { manager } = this.hosts.local;
    const host = `ssh://${manager.name}${manager.controlSocket}`;
    const { words } = toSwarmctlCommand(["--host", host, "--timeout", `${deployTimeoutMs}ms`]);
    const engines = [...this.hosts.engines];
    const routes = engines.flatMap(([name, { address }]) => [
      "--connect-to",
      `${name}::${address}:`,
    ]);
    const curl = [
      ...(await this.hosts.launcherOutside()),
      "curl",
      "-fsS",
      "--max-time",
      "5",
      ...routes,
      ...(this.#pebble?.curlFlags(this.hosts.engine(databaseHost).address) ?? []),
    ];
    return `swarmctl() {
  [ "$1 $2" != "stack deploy" ] || set -- "$@" --resolve-image never
  [ "$1 $2" != "gateway enable" ] || set -- "$@" ${formatShellLine(this.#pebble?.gatewayFlags ?? [])}
  ${formatShellLine([process.execPath, ...words])} "$@"
}
curl() { ${formatShellLine(curl)} "$@"; }
`;
  }

  async #prepareDeployment(): Promise<void> {
    for (const source of ["examples/shop", "test/stacks/shop"]) {
      cpSync(source, this.directory, { recursive: true });
    }
    const keys = join(this.hosts.local.directory, "ssh");
    mkdirSync(keys);
    const { PATH } = await makeSshHosts(keys, { [this.hosts.local.manager.name]: [] });
    Object.assign(this.#variables, { PATH });
    for (const node of this.hosts.local.nodes) await node.waitUntilReady();
    await this.runStep(readTutorialStep("Create the database password"));
    await this.runStep(readTutorialStep("Choose a node for the database"));
  }
}
