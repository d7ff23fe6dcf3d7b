// Runs a sequence of swarmctl commands and faults on three hosts with local volumes, under the eyes of the oracle.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { moveRecords } from "../../../packages/spec/src/local-data/index.ts";
import { localDataRequests } from "../../../packages/spec/src/local-data/operations.ts";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { findCopyJob } from "../../../packages/swarmd/src/core/local-data/copy-jobs.ts";
import { announceShutdown } from "../../../packages/swarmd/src/core/local-data/copy-reports.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import { Random } from "../engine/random.ts";
import { DeployWorld, type Result } from "../stacks/deploy-world.ts";
import { type CopyWorld, performCopy } from "./copy-steps.ts";
import { DataOracle, DataViolation } from "./data-oracle.ts";
import { mountsOf, VolumeHost } from "./volume-host.ts";

export const hostNames = ["h1", "h2", "h3"];

const stickyLabel = "swarmkit.ts.sticky-volumes";
const features = { "swarmkit.ts.features": leaderFeatures.join(","), "swarmkit.ts.version": "1" };

export class VolumeWorld extends DeployWorld implements CopyWorld {
  readonly hosts: readonly VolumeHost[];
  readonly oracle: DataOracle;
  line = "";
  /** Makes swarmctl write the records itself, as it does for an older leader, and as an older swarmctl does. */
  lacksRequests = false;
  /** What each step has printed. */
  readonly log: string[] = [];
  readonly #random: Random;
  readonly #copies = new Map<string, Generator<void>>();
  #saved: { readonly state: unknown; readonly at: number } | undefined;
  #joinCount = 0;

  /** `olderHosts` run a release that keeps no markers. */
  constructor(seed: number, olderHosts: readonly string[] = []) {
    super(seed, []);
    this.#random = new Random(seed, "hosts");
    this.hosts = hostNames.map((name) => new VolumeHost(this, name, !olderHosts.includes(name)));
    this.oracle = new DataOracle(this.hosts, () => this.swarm.now);
    const leader = aNode({
      id: "leader",
      role: "MANAGER",
      spec: { desiredRole: "MANAGER", availability: "PAUSE" },
      description: { hostname: "leader", engine: { labels: features } },
      managerStatus: { leader: true },
    });
    this.swarm.write((tx) => succeed(tx.create("node", leader)));
    this.swarm.addAgent("leader");
    for (const host of this.hosts) this.#join(host);
    this.onStep = () => this.#step();
    this.advance(2000);
  }

  hostOf(nodeId: string): VolumeHost | undefined {
    return this.hosts.find(({ agent }) => agent.nodeId === nodeId);
  }

  isSticky({ serviceId, jobIteration }: Task): boolean {
    const [cluster] = this.view.find("cluster", { by: "all" });
    const own = this.view.get("service", serviceId)?.spec.annotations.labels[stickyLabel];
    const writes = this.view
      .get("service", serviceId)
      ?.spec.task.container?.mounts.some((it) => !it.readonly);
    const inherited =
      writes && jobIteration === undefined && cluster?.spec.annotations.labels[stickyLabel];
    return (own ?? inherited) === "true";
  }

  /** Runs a swarmctl command, or one of the events in `#happen`. Returns what was printed. */
  async do(step: string): Promise<string> {
    this.log.push(`$ ${step}`);
    if (this.#happen(step) || this.#namesIdPrefix(step)) return "";
    const [, slot = "", target = ""] = /^service move (\S+) (\S+) --no-copy/.exec(step) ?? [];
    const chosen = this.#listWritten(slot);
    for (const { stream } of chosen) this.oracle.permit(target, stream, true);
    const { exitCode, stdout, stderr } = await this.#command(step);
    if (exitCode === 1) for (const { stream } of chosen) this.oracle.permit(target, stream, false);
    const [, volume = "", name] = /^volume choose (\S+) --node (\S+)/.exec(step) ?? [];
    const host = this.hosts.find((one) => one.name === name || one.name === target);
    if (host !== undefined && exitCode === 0) {
      for (const it of name === undefined ? chosen : [{ volume, stream: volume }])
        this.oracle.choose(host, it.volume, it.stream);
    }
    for (const [, advice = ""] of stderr.matchAll(/run 'swarmctl (volume rm [^']+)'/g)) {
      if (advice.includes("--force"))
        throw new DataViolation("only copy", `harmful advice: ${advice}`);
      if (this.#random.chance(0.5)) await this.do(advice);
    }
    return stdout + stderr;
  }

  async #command(line: string): Promise<Result> {
    this.line = line;
    this.#thrown = undefined;
    const choice = /^volume choose (\S+) --node (\S+)/.exec(line);
    // The tasks follow the choice before the command has returned.
    if (choice) this.oracle.permit(choice[2] ?? "", choice[1] ?? "", true);
    const result = await this.run({ line: `--timeout 60s ${line}`, files: { "a.tar": "data" } });
    if (choice) this.oracle.permit(choice[2] ?? "", choice[1] ?? "", false);
    this.log.push(`${result.stdout}${result.stderr}exit ${result.exitCode}`);
    if (
      !this.lacksRequests &&
      /^(volume|node|service move) /.test(line) &&
      result.writes.some((it) => it.endsWith("Resource"))
    )
      throw new Error(`'${line}' has written a record itself`);
    if (this.#thrown !== undefined) throw this.#thrown;
    this.noteAvailability();
    return result;
  }

  /** An error of the simulation, which the command would report as its own. */
  #thrown: unknown;

  protected override extendHandlers(handlers: Handlers): Handlers {
    const all: Handlers = {
      ...handlers,
      callEngine: (call) => {
        const host = this.hostOf(call.nodeId);
        if (!host?.isConnected) throw new RpcError("UNAVAILABLE", "the node is not connected");
        return host.answer(call);
      },
    };
    const guard =
      (handler: (...parts: readonly unknown[]) => unknown) =>
      (...parts: readonly unknown[]) => {
        try {
          return handler(...parts);
        } catch (error) {
          if (!(error instanceof RpcError)) this.#thrown ??= error;
          throw error;
        }
      };
    const served = Object.entries(all).filter(
      ([name]) => !(this.lacksRequests && name in localDataRequests),
    );
    return Object.fromEntries(served.map(([name, one]) => [name, guard(one)]));
  }

  /** If there is no service `db`, the word can match the ID of another, which the sequence did not mean. */
  #namesIdPrefix(step: string): boolean {
    const services = this.view.find("service", { by: "all" });
    const isMissing = !services.some(({ spec }) => spec.annotations.name === "db");
    const isNamed = /^service (?!create).* db\b/.test(step);
    return isNamed && isMissing && services.some(({ id }) => id.startsWith("db"));
  }

  #listWritten(key: string) {
    const [name = "", slot] = key.split(".");
    const [service] = this.view.find("service", { by: "name", name });
    const mounts = service ? mountsOf({ spec: service.spec.task, slot: Number(slot) }) : [];
    return mounts.filter(({ isWritable }) => isWritable);
  }

  /** Returns false if the step is not an event. */
  #happen(step: string): boolean {
    const [event, word = ""] = step.split(" ");
    const host = this.hosts.find(({ name }) => name === word);
    if (event === "wait") this.advance(Number(word) * 1000);
    else if (event === "older-leader") this.lacksRequests = true;
    else if (event === "new-leader") this.#changeLeader();
    else if (event === "save") this.#saved = { state: this.swarm.save(), at: this.swarm.now };
    else if (event === "restore") this.#restore();
    else if (host === undefined) return false;
    else if (event === "power-off") Object.assign(host.agent, { isCutOff: true }).loseAll();
    else if (event === "shut-down") this.#shutDown(host);
    else if (event === "prune") host.prune();
    else if (event === "power-on") host.agent.isCutOff = false;
    else if (event === "break" || event === "repair") host.isUnhealthy = event === "break";
    else if (event === "leave") this.#leave(host);
    else if (event === "rejoin") this.#join(host);
    else return false;
    this.noteAvailability();
    return true;
  }

  #shutDown({ agent }: VolumeHost): void {
    agent.description ??= this.view.get("node", agent.nodeId)?.description;
    this.swarm.write((tx) => announceShutdown(tx, agent.nodeId));
    Object.assign(agent, { isCutOff: true }).loseAll();
  }

  #changeLeader(): void {
    this.#copies.clear();
    this.swarm.settle();
    this.swarm.changeLeader();
  }

  #restore(): void {
    if (this.#saved === undefined) return;
    this.#copies.clear();
    this.oracle.restored(this.#saved.at);
    this.swarm.restore(this.#saved.state as never);
  }

  #leave(host: VolumeHost): void {
    host.agent?.loseAll();
    if (host.agent) host.agent.isCutOff = true;
    for (const { id } of this.view.find("node", { by: "name", name: host.name }))
      this.swarm.removeNode(id);
    this.swarm.settle();
  }

  /** The host keeps its volumes, and gets a new node ID. */
  #join(host: VolumeHost): void {
    this.#leave(host);
    this.#joinCount += 1;
    const id = `node-${this.#joinCount}`;
    const labels = {
      ...features,
      "swarmkit.ts.feature.pods": "true",
      "swarmkit.ts.feature.volume-markers": String(host.markers !== undefined),
    };
    const plugins = [{ type: "Network", name: "overlay" }];
    const engine = { engineVersion: "20.10", labels, plugins };
    const description = { hostname: host.name, engine };
    this.swarm.write((tx) =>
      succeed(tx.create("node", aNode({ id, status: { state: "UNKNOWN" }, description }))),
    );
    host.run(this.swarm.addAgent(id));
    this.swarm.settle();
  }

  noteAvailability(): void {
    for (const host of this.hosts) {
      const node = this.view.get("node", host.agent.nodeId);
      const isOpen = node?.status.state === "READY" && node.spec.availability === "ACTIVE";
      if (!isOpen || host.agent.isCutOff) host.unavailableAt = Number.POSITIVE_INFINITY;
      else host.unavailableAt = Math.min(host.unavailableAt, this.swarm.now);
    }
  }

  /** Runs once for each second. */
  #step(): void {
    this.noteAvailability();
    for (const host of this.hosts) {
      if (this.#random.chance(0.2)) host.work();
      if (host.isConnected && host.markers?.isChanged && this.#random.chance(0.6)) host.report();
    }
    for (const [key, move] of listRecords(this.view, moveRecords)) {
      const job = findCopyJob(key, move);
      const id = `${job?.taskId}/${job?.phase}`;
      if (job !== undefined && !this.#copies.has(id)) this.#copies.set(id, performCopy(this, job));
    }
    for (const steps of this.#copies.values()) if (this.#random.chance(0.7)) steps.next();
    this.swarm.settle();
  }
}
