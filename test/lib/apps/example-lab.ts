// Three hosts with safe defaults, on which one application of examples/apps is deployed from its unchanged files.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type RunResult, run } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts, productionHeartbeat } from "../../../scripts/lib/hosts/container-hosts.ts";
import { installImage } from "../../../scripts/lib/images/install-image.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../../scripts/lib/images/traefik-image.ts";
import { toNodeCommand } from "../../../scripts/lib/swarm/local-swarm.ts";
import { Pebble } from "./pebble.ts";

/** The only manager, which also runs the clients. Faults affect the other hosts. */
export const managerHost = "host-1";
export const siteHost = "app.example.com";
export const password = "test-password";
/** How long a command, or an application's recovery, may take. */
export const settleTimeoutMs = 300_000;

const hostNames = [managerHost, "host-2", "host-3"];
const variables = {
  SITE_HOST: siteHost,
  ADMIN_PASSWORD: password,
  DB_PASSWORD: password,
  DB_ROOT_PASSWORD: `root-${password}`,
  ERLANG_COOKIE: "TESTCOOKIE",
};

export interface Container {
  readonly id: string;
  /** The service's short name and the slot, as in `redis.4`. */
  readonly replica: string;
  readonly host: string;
}

export class ExampleLab {
  readonly hosts: ContainerHosts;
  /** The name of the example's directory, and of its stack. */
  readonly stack: string;
  #pebble: Pebble | undefined;
  #client = "";

  private constructor(hosts: ContainerHosts, stack: string) {
    this.hosts = hosts;
    this.stack = stack;
  }

  static async start(stack: string): Promise<ExampleLab> {
    return new ExampleLab(await ContainerHosts.start("app", hostNames, productionHeartbeat), stack);
  }

  async destroy(): Promise<void> {
    this.#pebble?.stop();
    await this.hosts.destroy();
  }

  /** The address at which clients outside the swarm reach published ports. */
  get address(): string {
    return this.hosts.engine(managerHost).address;
  }

  path(name: string): string {
    return join(this.hosts.local.directory, name);
  }

  async prepare(images: readonly ImportOptions[]): Promise<void> {
    for (const image of images) await this.#install(image);
    for (const node of this.hosts.local.nodes) await node.waitUntilReady();
    await this.mustCtl("cluster update --defaults safe");
  }

  async enableGateway(): Promise<void> {
    await this.#install(await buildTraefikImage());
    this.#pebble = await Pebble.start(this.hosts, this.address);
    await this.mustCtl("gateway enable --email ops@example.com", ...this.#pebble.gatewayFlags);
  }

  /** Runs swarmctl with the variables that the examples need. `line` is split at spaces. */
  ctl(line: string, ...more: readonly string[]): Promise<RunResult> {
    const command = toNodeCommand(this.hosts.local.manager, [...line.split(" "), ...more]);
    const environment = { ...command.environment, ...variables };
    return run(process.execPath, command.words, { environment, timeoutMs: 2 * settleTimeoutMs });
  }

  async mustCtl(line: string, ...more: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await this.ctl(
      `--timeout ${settleTimeoutMs}ms ${line}`,
      ...more,
    );
    if (status !== 0)
      throw new Error(`swarmctl ${line} exited with ${status}:\n${stdout}${stderr}`);
    return stdout;
  }

  /** Returns the command that deploys the example, with a second file that has these changes to its services. */
  toDeployment(services: Readonly<Record<string, object>>): string {
    const line = `stack deploy --no-resolve-image -f examples/apps/${this.stack}/compose.yaml`;
    if (Object.keys(services).length === 0) return line;
    writeFileSync(this.path("release.json"), JSON.stringify({ services }));
    return `${line} -f ${this.path("release.json")}`;
  }

  /** Lists the stack's running containers that match the filters of `docker ps`. */
  async listContainers(
    filters: Readonly<Record<string, readonly string[]>> = {},
  ): Promise<readonly Container[]> {
    const pattern = new RegExp(`^${this.stack}_([^.]+\\.\\d+)\\.`);
    const running = [...this.hosts.engines.values()].filter(({ pid }) => pid > 0);
    const lists = running.map(async (engine) =>
      (await engine.listContainers(filters)).flatMap(({ id, name }) => {
        const [, replica] = pattern.exec(name) ?? [];
        return replica === undefined ? [] : [{ id, replica, host: engine.name }];
      }),
    );
    return (await Promise.all(lists)).flat().sort((a, b) => a.replica.localeCompare(b.replica));
  }

  /** Starts an idle service on the stack's network, for `runClient`. */
  async startClient(image: string): Promise<void> {
    await this.mustCtl(
      `service create --name client --no-resolve-image --network ${this.stack}_default --update-monitor 1ms`,
      ...[
        "--constraint",
        "node.role==manager",
        "--entrypoint",
        "sleep",
        "--init",
        image,
        "infinity",
      ],
    );
    [this.#client = ""] = await this.hosts.engine(managerHost).findContainers("^client\\.");
  }

  /** Runs a Bash script on the stack's network. */
  runClient(script: string): Promise<string> {
    return this.hosts.engine(managerHost).docker("exec", this.#client, "bash", "-ec", script);
  }

  /** Sends a request through the gateway, from outside the swarm. Any status but a success is an error. */
  visit(path: string, ...flags: readonly string[]): Promise<string> {
    if (this.#pebble === undefined) throw new Error("the gateway is not enabled");
    const url = new URL(path, `https://${siteHost}`).href;
    return this.#pebble.curl(this.address, url, "root.pem", "--fail-with-body", ...flags);
  }

  /** Describes the stack, for the message of a failed step. */
  async describe(): Promise<string> {
    const services = (await this.ctl("service ls --format {{.Name}}")).stdout.match(/.+/g) ?? [];
    const lines = [
      "status",
      `stack ps --no-trunc ${this.stack}`,
      ...services.map((name) => `service logs --tail 15 ${name}`),
    ];
    const results = await Promise.all(lines.map((line) => this.ctl(`--timeout 10s ${line}`)));
    return results.map(({ stdout, stderr }) => stdout + stderr).join("\n");
  }

  async #install(image: ImportOptions): Promise<void> {
    await Promise.all(hostNames.map((name) => installImage(this.hosts.engine(name), image)));
  }
}
