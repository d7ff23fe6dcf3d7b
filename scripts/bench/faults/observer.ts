// Records what the client, the process table and swarmd's listings show during one row.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { findNodeProblem } from "../../../packages/spec/src/problems/node-problem.ts";
import type { ControlClient } from "../../../packages/swarmctl/src/client/control-client.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";
import { SwarmApi } from "../../lib/swarm/swarm-api.ts";
import {
  type Application,
  listTasks,
  meshPort,
  proxyPort,
  type RunningTask,
} from "./application.ts";
import type { Round } from "./client-program.ts";
import type { Lab } from "./lab.ts";
import { nodeOf } from "./swarm.ts";

const sampleMs = 500;
const listingMs = 1000;

/** Times are milliseconds since the epoch. */
export class Recording {
  readonly startMs: number = Date.now();
  /** For each second with a failed request: whether the proxy failed, and the hosts whose mesh port failed. */
  readonly failures: { readonly viaProxy: boolean; readonly viaMesh: readonly GoEngine[] }[] = [];
  /** The tasks that exited although the fault did not kill them. */
  readonly stopped: RunningTask[] = [];
  /** When each problem first appeared, by its text. */
  readonly problems: Map<string, { readonly node: string; readonly atMs: number }> = new Map();
  shortMs = 0;
  lastShortMs: number = this.startMs;
  isShort = false;
  falseListingMs = 0;
}

export class Observer {
  /** Replace it to discard what was recorded so far. */
  recording: Recording = new Recording();
  readonly #lab: Lab;
  readonly #application: Application;
  readonly #doomed = new Set<number>();
  #tasks: readonly RunningTask[] = [];
  #disturbedMs = Date.now();
  #answeredMs = 0;

  constructor(lab: Lab, application: Application) {
    this.#lab = lab;
    this.#application = application;
  }

  /** For how long all requests have succeeded, with the same, correct set of tasks and a true listing. */
  get calmMs(): number {
    return this.#answeredMs - this.#disturbedMs;
  }

  async start(callsOutside: boolean, cleanup: AsyncDisposableStack): Promise<void> {
    const { hosts, system, leader, bystander, runners } = this.#lab;
    await this.#startClient(callsOutside, cleanup);
    repeat(sampleMs, cleanup, async (elapsedMs) => this.#sampleTasks(elapsedMs));
    if (system !== "swarmd") return;
    const manager = runners.includes(leader) ? bystander : leader;
    const api = new SwarmApi(() => [nodeOf(hosts, manager.name).controlSocket]);
    // A listing that fails, as it does without a quorum, states nothing false.
    repeat(listingMs, cleanup, (elapsedMs) =>
      api.use((client) => this.#sampleListings(client, elapsedMs)).catch(() => {}),
    );
  }

  /** Declares that the row itself is about to end the running tasks that match, and returns them. */
  doom(matches: (task: RunningTask) => boolean): readonly RunningTask[] {
    const tasks = listTasks(this.#lab).filter(matches);
    for (const { pid } of tasks) this.#doomed.add(pid);
    return tasks;
  }

  async #startClient(callsOutside: boolean, cleanup: AsyncDisposableStack): Promise<void> {
    const { hosts, system, bystander } = this.#lab;
    const mesh = system === "swarmd" ? [...hosts.engines.values()] : [];
    const [program = "", ...words] = [
      ...(await hosts.launcherOutside()),
      process.execPath,
      join(import.meta.dirname, "client-program.ts"),
      `http://${bystander.address}:${proxyPort}/cgi-bin/every?${callsOutside ? "cgi-bin/fetch?OUTSIDE" : "ok"}`,
      ...mesh.map(({ address }) => `http://${address}:${meshPort}/cgi-bin/fetch?web`),
    ];
    const client = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
    cleanup.defer(() => void client.kill());
    createInterface(client.stdout).on("line", (line) => {
      const { sentMs, failures }: Round = JSON.parse(line);
      this.#answeredMs = Date.now();
      if (!failures.includes(true) || sentMs < this.recording.startMs) return;
      this.#disturbedMs = Date.now();
      const viaMesh = mesh.filter((_, index) => failures[index + 1]);
      this.recording.failures.push({ viaProxy: failures[0] === true, viaMesh });
    });
  }

  #sampleTasks(elapsedMs: number): void {
    const { recording } = this;
    const tasks = listTasks(this.#lab);
    const gone = this.#tasks.filter(({ pid }) => !tasks.some((task) => task.pid === pid));
    this.#tasks = tasks;
    recording.stopped.push(...gone.filter(({ pid }) => !this.#doomed.delete(pid)));
    const surpluses = this.#application.services.map(
      ({ name, replicas }) => this.#count(name) - replicas,
    );
    if (gone.length > 0 || surpluses.some((surplus) => surplus !== 0))
      this.#disturbedMs = Date.now();
    recording.isShort = surpluses.some((surplus) => surplus < 0);
    if (!recording.isShort) return;
    recording.shortMs += elapsedMs;
    recording.lastShortMs = Date.now();
  }

  async #sampleListings(client: ControlClient, elapsedMs: number): Promise<void> {
    const { recording } = this;
    const listed = await readServiceLs(client);
    // A replaced task that still runs on an unreachable node does not make "4/4" false.
    const isFalse = this.#application.services.some(
      ({ name, replicas }) =>
        Math.min(listed.get(name) ?? 0, replicas) !== Math.min(this.#count(name), replicas),
    );
    if (isFalse) {
      // Leaves out the time for which the previous listing hung.
      recording.falseListingMs += Math.min(elapsedMs, 2 * listingMs);
      this.#disturbedMs = Date.now();
    }
    const { nodes } = await client.call("ListNodes", {});
    for (const { name, title, reasons } of nodes.flatMap((node) => findNodeProblem(node) ?? [])) {
      const text = title.endsWith("needs attention") ? `${title}: ${reasons[0]?.why}` : title;
      if (!recording.problems.has(text))
        recording.problems.set(text, { node: name, atMs: Date.now() });
    }
  }

  #count(name: string): number {
    return this.#tasks.filter(({ service }) => service === name).length;
  }
}

/** Makes the request of `swarmctl service ls`, and returns the running tasks by service name. */
async function readServiceLs(client: ControlClient): Promise<ReadonlyMap<string, number>> {
  const listed = new Map<string, number>();
  for await (const { services, counts } of client.listServices({ detail: "SERVICE_OUTLINE" })) {
    for (const { id, spec } of services)
      listed.set(
        spec.annotations.name,
        counts.find(({ serviceId }) => serviceId === id)?.running ?? 0,
      );
  }
  return listed;
}

/** Samples until the cleanup, which rethrows a sample's error. */
function repeat(
  intervalMs: number,
  cleanup: AsyncDisposableStack,
  sample: (elapsedMs: number) => Promise<void>,
): void {
  const loop = async (): Promise<void> => {
    for (let lastMs = Date.now(); !cleanup.disposed; await pause(intervalMs)) {
      const elapsedMs = Date.now() - lastMs;
      lastMs += elapsedMs;
      await sample(elapsedMs);
    }
  };
  const done = loop();
  done.catch(() => {});
  cleanup.defer(() => done);
}
