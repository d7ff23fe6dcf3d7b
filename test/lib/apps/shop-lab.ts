// Three hosts that run the reference application of examples/shop, and a fourth machine with its clients and the hosts'
// upstream DNS server.
import type { ChildProcess } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { formatShellLine } from "../../../packages/swarmctl/src/format/shell-line.ts";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts, type HostsOptions } from "../../../scripts/lib/hosts/container-hosts.ts";
import { startUpstream } from "../../../scripts/lib/hosts/dns-upstream.ts";
import { buildPostgresImage } from "../../../scripts/lib/images/postgres-image.ts";
import { type ImportOptions, importImage } from "../../../scripts/lib/images/test-image.ts";
import { toNodeCommand } from "../../../scripts/lib/swarm/local-swarm.ts";
import { buildRedisImage, buildTraefikImage, buildWebImage, webRepository } from "./shop-images.ts";
import { readTutorialStep } from "./shop-tutorial.ts";
import { type CallCounts, SteadyCaller } from "./steady-caller.ts";

export const hostNames = ["host-1", "host-2", "host-3"] as const;
export const databaseHost = "host-2";
/** The published ports of Traefik and of the application itself. */
export const ports = { traefik: 80, web: 8000 } as const;
/** A name that the upstream DNS server knows. */
export const external = { name: "wiki.corp.test", address: "203.0.113.1" } as const;

/** Each host has its own, and it exists: the previous release does not create the socket's directory. */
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
  /** The environment of the tutorial's shell. It adds the DNS probes to the stack. */
  readonly #variables: Record<string, string> = {
    COMPOSE_FILE: "compose.yaml:probes.yaml",
    DOCKER_API_DIR: apiDirectory,
  };

  private constructor(hosts: ContainerHosts) {
    this.hosts = hosts;
    this.directory = join(hosts.local.directory, "shop");
  }

  /** Starts the hosts and gives them the images. The application is not deployed yet. */
  static async start(options: Pick<HostsOptions, "managers" | "swarmd"> = {}): Promise<ShopLab> {
    const hostFiles = { "resolv.conf": `nameserver ${upstreamAddress}\n` };
    const files = Object.fromEntries(hostNames.map((name) => [name, hostFiles]));
    const flags = ["--listen-docker-api-readonly", `unix://${apiDirectory}/docker.sock`];
    const lab = new ShopLab(
      await ContainerHosts.start("shp", hostNames, { ...options, flags, files, hasPriority: true }),
    );
    try {
      lab.#upstream = await startUpstream(await lab.hosts.launcherOutside(), [upstreamAddress]);
      await lab.#importImages();
      await lab.#prepareDeployment();
      return lab;
    } catch (error) {
      await lab.destroy();
      throw error;
    }
  }

  async destroy(): Promise<void> {
    this.#upstream?.kill();
    await this.hosts.destroy();
  }

  async importImage(image: ImportOptions, names: readonly string[] = hostNames): Promise<void> {
    await Promise.all(names.map((name) => importImage(this.hosts.engine(name).socketPath, image)));
  }

  /** Runs the commands of a tutorial step and returns their output. Exported variables apply to later steps too. */
  async runStep(script: string): Promise<string> {
    const { environment } = toNodeCommand(this.hosts.local.manager, []);
    const { stdout } = await runOrThrow("sh", ["-ec", (await this.#defineCommands()) + script], {
      cwd: this.directory,
      environment: { ...environment, ...this.#variables },
      timeoutMs: 2 * deployTimeoutMs,
    });
    for (const [, name = "", value = ""] of script.matchAll(/^export (\w+)=(\S+)$/gm)) {
      this.#variables[name] = value;
    }
    return stdout;
  }

  /** Deploys the example with the DNS probes, and waits until its tasks run. */
  async deploy(variables: Readonly<Record<string, string>> = {}): Promise<void> {
    Object.assign(this.#variables, variables);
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

  /** Waits until every host answers on both ports, and returns the answers. */
  async untilServing(): Promise<readonly ShopStatus[]> {
    const answers: ShopStatus[] = [];
    for (const url of Object.values(ports).flatMap((port) => this.urlsOf(port))) {
      answers.push(JSON.parse(await this.hosts.until(url, () => this.request(url), /^\{/)));
    }
    return answers;
  }

  /** Runs an action while clients call every host, on each port. Those of Traefik keep their connections, as browsers do. */
  async underLoad(
    action: () => Promise<void>,
    path = "",
  ): Promise<Readonly<Record<keyof typeof ports, CallCounts>>> {
    const launcher = await this.hosts.launcherOutside();
    const call = (port: number, keeps: boolean): SteadyCaller =>
      new SteadyCaller(
        launcher,
        this.urlsOf(port).map((url) => url + path),
        { keeps, everyMs: requestEveryMs },
      );
    const [traefik, web] = [call(ports.traefik, true), call(ports.web, false)];
    const stop = () => Promise.all([traefik.stop(), web.stop()]);
    await action().catch(async (error) => {
      await stop();
      throw error;
    });
    const counts = await stop();
    return { traefik: counts[0], web: counts[1] };
  }

  /** Large images go only where their tasks can run. */
  async #importImages(): Promise<void> {
    const managers = this.hosts.local.managers.map(({ name }) => name);
    await this.importImage(await buildTraefikImage(), managers);
    await this.importImage(await buildPostgresImage(), [databaseHost]);
    await this.importImage(await buildWebImage());
    await this.importImage(await buildRedisImage());
  }

  /**
   * Shell functions that direct the tutorial's commands to the lab. The lab has no registry, so a deployment does not resolve
   * tags, and `docker compose build --push` only tags the image that `buildWebImage` has derived from the Dockerfile.
   */
  async #defineCommands(): Promise<string> {
    const { words } = toNodeCommand(this.hosts.local.manager, [
      "--timeout",
      `${deployTimeoutMs}ms`,
    ]);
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
    ];
    const sockets = engines.map(([name, { socketPath }]) => `${name}) socket=${socketPath} ;;`);
    return `swarmctl() {
  [ "$1 $2" != "stack deploy" ] || set -- "$@" --resolve-image never
  ${formatShellLine([process.execPath, ...words])} "$@"
}
curl() { ${formatShellLine(curl)} "$@"; }
ssh() {
  case $1 in ${sockets.join(" ")} *) return 1 ;; esac
  shift
  env DOCKER_HOST="unix://$socket" "$@"
}
docker() {
  [ "$*" = "compose build --push web" ]
  for host in ${hostNames.join(" ")}; do
    ssh "$host" docker tag ${webRepository}:1 "$REGISTRY/shop-web:\${TAG:-1}"
  done
}
`;
  }

  async #prepareDeployment(): Promise<void> {
    for (const source of ["examples/shop", "test/stacks/shop"]) {
      cpSync(source, this.directory, { recursive: true });
    }
    for (const node of this.hosts.local.nodes) await node.waitUntilReady();
    await this.runStep(readTutorialStep("Create the database password"));
    await this.runStep(readTutorialStep("Build the image"));
    await this.runStep(readTutorialStep("Choose a node for the database"));
  }
}
