// Times operations on a cluster. Each ends at a start time that the worker's engine recorded, so that neither the
// polling interval nor the way in which an orchestrator reports its status affects the result.
import { join } from "node:path";
import { callEngine } from "../../lib/engine/engine-api.ts";
import { type Cluster, revisionLabel, until, type Workload } from "./cluster.ts";
import { readStartTimes } from "./start-times.ts";

/** One workload on one cluster. Times are in milliseconds. */
export class Operations {
  readonly #cluster: Cluster;
  readonly #signal: AbortSignal;
  #workload: Workload;

  constructor(cluster: Cluster, workload: Workload, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#workload = workload;
    this.#signal = signal;
  }

  async deploy(): Promise<number> {
    return await this.#time(() => this.#cluster.create(this.#workload));
  }

  async update(): Promise<number> {
    this.#workload = { ...this.#workload, revision: `${this.#workload.revision}-updated` };
    return await this.#time(() => this.#cluster.update(this.#workload));
  }

  async crashTask(): Promise<number> {
    const [victim] = await this.#listRunning();
    return await this.#time(() => this.#call("POST", `/containers/${victim}/kill`), victim);
  }

  /** Deploys on the worker and on a new host, for `loseHost`. */
  async deployWith(host: string): Promise<void> {
    const { hosts } = this.#cluster;
    await this.#cluster.addWorker(host);
    // Importing the same files again would produce another image ID.
    const archive = join(hosts.engine(host).path, "image.tar");
    await hosts.engine("worker").docker("save", "--output", archive, this.#workload.image);
    await hosts.engine(host).docker("load", "--input", archive);
    await this.#cluster.create(this.#workload);
    await this.#awaitConvergence();
    if ((await this.#listRunning()).length === this.#workload.replicas)
      throw new Error(`${host} received no task of ${this.#workload.name}`);
  }

  async loseHost(host: string): Promise<number> {
    return await this.#time(() => this.#cluster.hosts.lose(host));
  }

  /** Waits until the containers are deleted, so that their cleanup does not slow down the next measurement. */
  async remove(): Promise<void> {
    await this.#cluster.remove(this.#workload);
    const areGone = async (): Promise<boolean> => (await this.#list("all=true")).length === 0;
    await until(`the removal of ${this.#workload.name}`, this.#signal, areGone);
  }

  async #time(change: () => Promise<unknown>, victim?: string): Promise<number> {
    const { name, replicas } = this.#workload;
    const startMs = Date.now();
    await change();
    let ids: readonly string[] = [];
    await until(`${replicas} containers of ${name}`, this.#signal, async () => {
      ids = (await this.#listRunning()).filter((id) => id !== victim);
      return ids.length === replicas;
    });
    await this.#awaitConvergence();
    for (const id of ids) {
      const { State: state } = JSON.parse(await this.#call("GET", `/containers/${id}/json`));
      if (!state.Running)
        throw new Error(`a container of ${name} exited with status ${state.ExitCode}`);
    }
    const times = await readStartTimes(this.#cluster.hosts.engine("worker").socketPath, startMs);
    return Math.max(...times.values()) - startMs;
  }

  async #awaitConvergence(): Promise<void> {
    await until(`${this.#workload.name} to converge`, this.#signal, () =>
      this.#cluster.hasConverged(this.#workload),
    );
  }

  async #listRunning(): Promise<readonly string[]> {
    const filters = JSON.stringify({ label: [`${revisionLabel}=${this.#workload.revision}`] });
    return await this.#list(`filters=${encodeURIComponent(filters)}`);
  }

  async #list(query: string): Promise<readonly string[]> {
    const containers: readonly { readonly Id: string }[] = JSON.parse(
      await this.#call("GET", `/containers/json?${query}`),
    );
    return containers.map(({ Id: id }) => id);
  }

  async #call(method: "GET" | "POST", path: string): Promise<string> {
    return await callEngine(this.#cluster.hosts.engine("worker").socketPath, { method, path });
  }
}
