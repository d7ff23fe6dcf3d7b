// A node group provider whose machines are lab hosts, each with its own namespaces and Docker Engine.
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";

export class LabProvider {
  readonly machines = new Set<string>();
  readonly #hosts: ContainerHosts;
  readonly #server = createServer(async (request, response) => {
    const words = (await text(request)).split(" ");
    // The lab adds one host at a time.
    this.#queue = this.#queue.then(() => this.#change(words)).catch(() => response.writeHead(500));
    if (words[0] !== "list") await this.#queue;
    response.end([...this.machines].join("\n"));
  });
  #queue: Promise<unknown> = Promise.resolve();

  constructor(hosts: ContainerHosts) {
    this.#hosts = hosts;
  }

  /** Installs the provider `lab`, which serves one group. */
  async install(directory: string): Promise<void> {
    const socket = join(directory, "lab.sock");
    const script = `#!/bin/sh
echo "$* $SWARMKIT_JOIN_ADDR $SWARMKIT_JOIN_TOKEN" | curl -fsS --noproxy '*' --unix-socket ${socket} -d @- http://lab/
`;
    writeFileSync(join(directory, "lab"), script, { mode: 0o755 });
    await once(this.#server.listen(socket), "listening");
  }

  async destroy(name: string): Promise<void> {
    if (this.machines.delete(name)) await this.#hosts.lose(name);
  }

  async close(): Promise<void> {
    this.#server.close();
    await this.#queue;
  }

  async #change([verb, name = "", address = "", token = ""]: readonly string[]): Promise<void> {
    if (verb === "delete") await this.destroy(name);
    if (verb !== "create") return;
    this.machines.add(name);
    await this.#hosts.local.startWorker(name, ["--join-addr", address, "--join-token", token]);
  }
}
