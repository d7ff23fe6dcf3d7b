// Three hosts that run the reference application of examples/shop, and a fourth machine with its clients and the hosts'
// upstream DNS server.
import type { ChildProcess } from "node:child_process";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts, type HostsOptions } from "../../../scripts/lib/hosts/container-hosts.ts";
import { startUpstream } from "../../../scripts/lib/hosts/dns-upstream.ts";
import { type ImportOptions, importImage } from "../../../scripts/lib/images/test-image.ts";
import { toNodeCommand } from "../../../scripts/lib/swarm/local-swarm.ts";
import {
  buildPostgresImage,
  buildRedisImage,
  buildTraefikImage,
  buildWebImage,
  webRepository,
} from "./shop-images.ts";
import { type CallCounts, SteadyCaller } from "./steady-caller.ts";

export const hostNames = ["one", "two", "three"] as const;
export const databaseHost = "two";
/** The published ports of Traefik and of the application itself. */
export const ports = { traefik: 80, web: 8000 } as const;
/** A name that the upstream DNS server knows. */
export const external = { name: "wiki.corp.test", address: "203.0.113.1" } as const;

/** Each host has its own, and it exists: the previous release does not create the socket's directory. */
const apiDirectory = "/etc/docker";
/** Of the fourth machine of a lab. */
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
  /** Of the Compose files; each deployment keeps those of the one before. */
  #variables: Readonly<Record<string, string>> = { DOCKER_API_DIR: apiDirectory };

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
      await ContainerHosts.start("shp", hostNames, { ...options, flags, files }),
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

  /** Deploys the example with the DNS probes, and waits until its tasks run. */
  async deploy(variables: Readonly<Record<string, string>> = {}): Promise<void> {
    this.#variables = { ...this.#variables, ...variables };
    const files = ["compose.yaml", "probes.yaml"].map((name) => join(this.directory, name));
    await this.deployStack("shop", files);
  }

  async deployStack(name: string, files: readonly string[]): Promise<void> {
    const flags = ["--resolve-image", "never", ...files.flatMap((file) => ["-f", file])];
    const words = ["--timeout", `${deployTimeoutMs}ms`, "stack", "deploy", ...flags, name];
    const command = toNodeCommand(this.hosts.local.manager, words);
    await runOrThrow(process.execPath, command.words, {
      environment: { ...command.environment, ...this.#variables },
      timeoutMs: 2 * deployTimeoutMs,
    });
  }

  /** Deploys another tag of the application's image. */
  async release(tag: string): Promise<void> {
    for (const engine of this.hosts.engines.values()) {
      await engine.docker("tag", `${webRepository}:1`, `${webRepository}:${tag}`);
    }
    await this.deploy({ TAG: tag });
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
  ): Promise<Readonly<Record<keyof typeof ports, CallCounts>>> {
    const launcher = await this.hosts.launcherOutside();
    const call = (port: number, keeps: boolean): SteadyCaller =>
      new SteadyCaller(launcher, this.urlsOf(port), { keeps, everyMs: requestEveryMs });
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

  /** What the example's README has its reader do. */
  async #prepareDeployment(): Promise<void> {
    for (const source of ["examples/shop", "test/stacks/shop"]) {
      cpSync(source, this.directory, { recursive: true });
    }
    writeFileSync(join(this.directory, "db-password.txt"), "correct-horse-battery\n");
    const { local } = this.hosts;
    for (const node of local.nodes) await node.waitUntilReady();
    await local.mustCtl("node", "update", databaseHost, "--label-add", "shop-db=true");
  }
}
