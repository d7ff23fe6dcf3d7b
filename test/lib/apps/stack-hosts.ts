// A three-host swarm and a Compose project to deploy to it.
import { cpSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { run } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";
import { installImage } from "../../../scripts/lib/images/install-image.ts";
import { buildProgramImage } from "../../../scripts/lib/images/program-image.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";
import { describePressImages } from "./stack-images.ts";

export const hostNames = ["one", "two", "three"] as const;
/** The timeout for one command. */
const deployTimeoutMs = 180_000;

const swarmctl = resolve("packages/swarmctl/dist/swarmctl.cjs");

export class StackHosts {
  readonly hosts: ContainerHosts;
  readonly #stack: string;
  readonly #directory: string;

  private constructor(hosts: ContainerHosts, stack: string) {
    this.hosts = hosts;
    this.#stack = stack;
    this.#directory = join(hosts.local.directory, stack);
  }

  /** `stack` names a directory in `test/stacks`. */
  static async start(stack: string): Promise<StackHosts> {
    // A test waits for a lost host to be DOWN.
    const options = { managers: hostNames.length, heartbeatSeconds: 5 };
    const hosts = await ContainerHosts.start("s", hostNames, options);
    const world = new StackHosts(hosts, stack);
    cpSync(join("test/stacks", stack), world.#directory, { recursive: true });
    for (const image of await describePressImages(hosts.local.directory)) {
      await world.install(await buildProgramImage(image));
    }
    return world;
  }

  /** Gives every host an image, because tests cannot reach a registry. */
  async install(image: ImportOptions): Promise<void> {
    await Promise.all(hostNames.map((name) => installImage(this.hosts.engine(name), image)));
  }

  write(path: string, text: string): void {
    writeFileSync(join(this.#directory, path), text);
  }

  /** Runs `swarmctl stack` in the stack's directory. Throws with the command's output if it fails. */
  async run(...words: readonly string[]): Promise<string> {
    const socket = ["--socket", this.hosts.local.manager.controlSocket];
    const { status, stdout, stderr } = await run(
      process.execPath,
      ["--", swarmctl, ...socket, "stack", ...words],
      { cwd: this.#directory, timeoutMs: deployTimeoutMs },
    );
    if (status === 0) return stdout;
    throw new Error(`swarmctl stack ${words.join(" ")} failed:\n${stdout}${stderr}`);
  }

  /** Deploys without resolving images, which exist only on the hosts. */
  async deploy(): Promise<string> {
    return await this.run("deploy", "--resolve-image", "never", this.#stack);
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
