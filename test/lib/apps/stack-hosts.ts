// A three-host swarm and a directory of Compose files to deploy to it.
import { copyFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type RunResult, run } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";
import { importStackImages } from "./stack-images.ts";

export const hostNames = ["one", "two", "three"] as const;
/** The timeout for one command. */
const deployTimeoutMs = 180_000;

const swarmctl = resolve("packages/swarmctl/dist/swarmctl.cjs");

type Variables = Readonly<Record<string, string>>;

export class StackHosts {
  readonly hosts: ContainerHosts;
  readonly #folder: string;

  private constructor(hosts: ContainerHosts) {
    this.hosts = hosts;
    this.#folder = join(hosts.local.directory, "stacks");
  }

  /** `stacks` names directories in `test/stacks`. */
  static async start(stacks: readonly string[]): Promise<StackHosts> {
    // A test waits for a lost host to be DOWN.
    const options = { managers: hostNames.length, heartbeatSeconds: 5 };
    const hosts = await ContainerHosts.start("s", hostNames, options);
    const world = new StackHosts(hosts);
    for (const stack of stacks) {
      const source = join("test/stacks", stack);
      mkdirSync(join(world.#folder, stack), { recursive: true });
      for (const file of readdirSync(source)) {
        copyFileSync(join(source, file), join(world.#folder, stack, file));
      }
    }
    const sockets = [...hosts.engines.values()].map(({ socketPath }) => socketPath);
    await importStackImages(sockets, hosts.local.directory);
    return world;
  }

  write(path: string, text: string): void {
    writeFileSync(join(this.#folder, path), text);
  }

  /** Runs `swarmctl stack` in a stack's directory. Throws with the command's output if it fails. */
  async type(stack: string, words: readonly string[], variables: Variables = {}): Promise<string> {
    const socket = ["--socket", this.hosts.local.manager.controlSocket];
    const { status, stdout, stderr }: RunResult = await run(
      process.execPath,
      ["--", swarmctl, ...socket, "stack", ...words],
      {
        cwd: join(this.#folder, stack),
        environment: { ...process.env, ...variables },
        timeoutMs: deployTimeoutMs,
      },
    );
    if (status === 0) return stdout;
    throw new Error(`swarmctl stack ${words.join(" ")} failed:\n${stdout}${stderr}`);
  }

  /** Deploys without resolving images, which exist only on the hosts. */
  async deploy(stack: string, variables: Variables = {}): Promise<string> {
    return await this.type(stack, ["deploy", "--resolve-image", "never", stack], variables);
  }

  /** Sends an HTTP request to a host from outside the swarm and returns the response. */
  async visit(
    host: string,
    port: number,
    path = "/",
    ...flags: readonly string[]
  ): Promise<string> {
    const url = `http://${this.hosts.engine(host).address}:${port}${path}`;
    return await this.hosts.runOutside("curl", "-sS", ...flags, url);
  }
}
