// A registry on a lab host of its own, whose engine makes and pushes the images.
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { importImage, listTestImageFiles } from "../images/test-image.ts";
import type { ContainerHosts } from "./container-hosts.ts";
import type { GoEngine, HostFiles } from "./go-engine.ts";
import { subnet } from "./network-lab.ts";

const port = 5000;

/** Lets an engine use the registry without TLS. */
export const registryClientFiles: HostFiles = {
  "daemon.json": JSON.stringify({ "insecure-registries": [`${subnet}.0/24`] }),
};

export class LabRegistry {
  readonly #engine: GoEngine;
  readonly #server: ChildProcess;

  private constructor(engine: GoEngine) {
    const file = join(engine.path, "registry.yml");
    const storage = { filesystem: { rootdirectory: join(engine.path, "registry") } };
    writeFileSync(file, JSON.stringify({ version: "0.1", storage, http: { addr: `:${port}` } }));
    const words = ["--pdeathsig", "KILL", ...engine.launcher, "docker-registry", "serve", file];
    this.#engine = engine;
    this.#server = spawn("setpriv", words, { stdio: "ignore" });
  }

  static async start(hosts: ContainerHosts): Promise<LabRegistry> {
    const registry = new LabRegistry(await hosts.startEngine("registry"));
    const ping = (): Promise<string> =>
      hosts.runOn("registry", "curl", "--silent", "--noproxy", "*", `http://127.0.0.1:${port}/v2/`);
    await hosts.until("docker-registry to respond", ping, /^\{\}/);
    return registry;
  }

  /** Pushes the test image with this many random bytes added, as one layer. Returns its reference with the digest. */
  async push(tag: string, fillerBytes: number): Promise<string> {
    const name = `127.0.0.1:${port}/app:${tag}`;
    const filler = { type: "file", path: "filler", data: randomBytes(fillerBytes) } as const;
    const entries = [...(await listTestImageFiles(name)), filler];
    await importImage(this.#engine.socketPath, { name, entries, changes: ['CMD ["web"]'] });
    const output = await this.#engine.docker("push", name);
    const digest = /sha256:[0-9a-f]{64}(?= size)/.exec(output)?.[0];
    if (digest === undefined) throw new Error(`the push of ${name} failed: ${output}`);
    return `${this.#engine.address}:${port}/app:${tag}@${digest}`;
  }

  stop(): void {
    this.#server.kill();
  }
}
