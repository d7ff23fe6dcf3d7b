// Three managers with real Traefik, and a machine outside the swarm with an ACME CA and the clients.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { build } from "esbuild";
import { ContainerHosts, type HostsOptions } from "../../../scripts/lib/hosts/container-hosts.ts";
import { installImage } from "../../../scripts/lib/images/install-image.ts";
import { collectPrograms } from "../../../scripts/lib/images/program-image.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../../scripts/lib/images/traefik-image.ts";
import { Pebble } from "./pebble.ts";

const hostNames: readonly string[] = ["one", "two", "three"];
export const metricsPort = 9323;
/** The flags of a service that runs `app:1`. Each health check costs CPU, so they are frequent only until the first passes. */
export const appFlags: readonly string[] = [
  ...["--health-cmd", "/bash -c ': </dev/tcp/127.0.0.1/8080'", "--health-interval", "30s"],
  ...["--health-start-period", "60s", "--health-start-interval", "1s", "--update-monitor", "1s"],
];

export interface LoadResult {
  readonly count: number;
  readonly failures: readonly string[];
}

export class GatewayLab {
  readonly hosts: ContainerHosts;
  readonly pebble: Pebble;

  private constructor(hosts: ContainerHosts, pebble: Pebble) {
    this.hosts = hosts;
    this.pebble = pebble;
  }

  static async start(
    options: HostsOptions = {},
    names: readonly string[] = hostNames,
  ): Promise<GatewayLab> {
    const flags = ["--listen-metrics", `127.0.0.1:${metricsPort}`];
    const hosts = await ContainerHosts.start("gtw", names, { managers: 3, flags, ...options });
    try {
      for (const image of [await buildTraefikImage(), await buildAppImage()]) {
        await Promise.all(names.map((name) => installImage(hosts.engine(name), image)));
      }
      return new GatewayLab(
        hosts,
        await Pebble.start(hosts, hosts.engine(names[1] ?? "one").address),
      );
    } catch (error) {
      await hosts.destroy();
      throw error;
    }
  }

  get addresses(): readonly string[] {
    return [...this.hosts.engines.values()].map(({ address }) => address);
  }

  async runClient(mode: "stream" | "grpc", host: string): Promise<unknown> {
    return JSON.parse(await this.hosts.runOutside(...this.#toClient(mode, host)));
  }

  /** Runs `action` while clients call HOST/ and keep a WebSocket to HOST/chat, on every node. */
  async underLoad(host: string, action: () => Promise<unknown>): Promise<LoadResult> {
    const launcher = await this.hosts.launcherOutside();
    const [program = "", ...words] = [...launcher, ...this.#toClient("load", host)];
    const child = spawn(program, words, { stdio: ["pipe", "pipe", "inherit"] });
    await once(child.stdout, "readable");
    const output = text(child.stdout);
    await action().finally(() => child.stdin.end());
    return JSON.parse((await output).replace("ready", ""));
  }

  /** Starts a web server that is not the gateway, at the CA's 127.0.0.1:80. Returns the function that stops it. */
  async startOtherServer(): Promise<() => void> {
    const server = ["busybox", "httpd", "-f", "-p", "127.0.0.1:80", "-h", import.meta.dirname];
    const [program = "", ...words] = [...(await this.hosts.launcherOutside()), ...server];
    const child = spawn(program, words, { stdio: "ignore" });
    await this.hosts.until("the server", () => this.pebble.curl("127.0.0.1", "http://a/"), /404/);
    return () => child.kill();
  }

  async destroy(): Promise<void> {
    this.pebble.stop();
    await this.hosts.destroy();
  }

  #toClient(mode: string, host: string): readonly string[] {
    const program = join(import.meta.dirname, "gateway-client-program.ts");
    return [process.execPath, program, mode, this.pebble.path("root.pem"), host, ...this.addresses];
  }
}

async function buildAppImage(): Promise<ImportOptions> {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, "gateway-app-program.ts")],
    bundle: true,
    platform: "node",
    write: false,
  });
  const data = Buffer.from(outputFiles[0]?.contents ?? []);
  return {
    name: "app:1",
    entries: await collectPrograms({
      programs: { "/node": process.execPath, "/bash": "/bin/bash" },
      entries: [{ type: "file", path: "app.cjs", data }],
    }),
    changes: ['ENTRYPOINT ["/node", "/app.cjs"]'],
  };
}
