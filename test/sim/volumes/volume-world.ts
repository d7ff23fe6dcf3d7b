// Runs a sequence of swarmctl commands and faults on three hosts with local data, under the eyes of the oracles.
import { buffer } from "node:stream/consumers";
import type { Resource, StoreSnapshot, Task } from "../../../packages/proto/gen/types.ts";
import { isRestoreActive, restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { isTerminal } from "../../../packages/spec/src/index.ts";
import { isMoveOver, moveRecords } from "../../../packages/spec/src/local-data/index.ts";
import { localDataRequests } from "../../../packages/spec/src/local-data/operations.ts";
import { copyRecords } from "../../../packages/spec/src/records/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { announceShutdown } from "../../../packages/swarmd/src/core/dispatcher/announce-shutdown.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import { present } from "../engine/present.ts";
import { Random } from "../engine/random.ts";
import { Share } from "../node/memory-files.ts";
import { toArchive } from "../node/memory-programs.ts";
import { addLeader, features } from "../stacks/add-leader.ts";
import { type Command, DeployWorld, type Result } from "../stacks/deploy-world.ts";
import { DataOracle, DataViolation } from "./data-oracle.ts";
import { MoveHost } from "./move-host.ts";
import { addressOf, hostNames, toDeployment } from "./stack-steps.ts";
import { StopOracle } from "./stop-oracle.ts";
import { SurveyHost } from "./survey-host.ts";
import { isHostPath, mountsOf, placeOf, type TaskMount } from "./task-mounts.ts";
import { type Activation, type HostWorld, VolumeHost } from "./volume-host.ts";

const stickyLabel = "swarmkit.ts.sticky-volumes";

export class VolumeWorld extends DeployWorld implements HostWorld {
  readonly hosts: readonly VolumeHost[];
  readonly oracle: DataOracle;
  readonly stops = new StopOracle(() => this.swarm.now);
  line = "";
  /** Makes swarmctl write the records itself, as it does for an older leader, and as an older swarmctl does. */
  lacksRequests = false;
  /** What each step has printed. */
  readonly log: string[] = [];
  readonly #random: Random;
  readonly #moves: MoveHost;
  readonly #surveys = new SurveyHost(this);
  /** Only the later version can mount a single file of a volume. */
  readonly #engineVersion: string;
  #saved: { readonly state: StoreSnapshot; readonly at: number } | undefined;
  #started: Promise<void> | undefined;
  #joinCount = 0;
  /** The first error of the simulation, which the product would take for a failure of its own. */
  #thrown: unknown;

  /** `olderHosts` run a release that keeps no markers. */
  constructor(seed: number, olderHosts: readonly string[] = []) {
    super(seed, []);
    const share = new Share();
    this.#random = new Random(seed, "hosts");
    this.#moves = new MoveHost(this, new Random(seed, "moves"));
    this.#engineVersion = seed % 2 === 0 ? "28.5" : "20.10";
    this.hosts = hostNames.map(
      (name) => new VolumeHost(this, name, share, !olderHosts.includes(name)),
    );
    this.oracle = new DataOracle(this.hosts, () => this.swarm.now);
    addLeader(this.swarm);
    for (const host of this.hosts) this.#join(host);
    this.onStep = () => this.#step();
    this.onCommit = (commit) => {
      this.#moves.handle(commit);
      this.#surveys.handle(commit);
      for (const event of commit.events) {
        if (event.table === "service") this.stops.disturb(event.object.spec.annotations.name);
        // A writer that has waited decides where its volume is, and the readers follow before it has started.
        if (
          event.table === "task" &&
          event.kind === "update" &&
          !event.old.nodeId &&
          event.object.nodeId
        )
          this.stops.disturb(event.object.serviceAnnotations.name);
        if (event.table === "resource" && event.kind !== "remove") this.#noteChoice(event.object);
      }
    };
  }

  /** A choice gives up the other copies once it is stored, so tasks on any host can act on it before the command returns. */
  #noteChoice(resource: Resource): void {
    if (resource.kind !== copyRecords.kind) return;
    const { hostname, name, presence } = copyRecords.read(resource);
    const host = this.hosts.find((it) => it.name === hostname);
    const isAsked = this.line.includes(`volume choose ${name} --node ${hostname}`);
    if (host && isAsked && presence === "chosen") this.oracle.choose(host, name, name);
  }

  /** The hosts connect before the first step. */
  async #start(): Promise<void> {
    this.#started ??= this.wait(3000);
    await this.#started;
    await this.swarm.catchUp();
  }

  isReachable(nodeId: string): boolean {
    return this.hostOf(nodeId)?.isConnected === true;
  }

  callNode(nodeId: string, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    return present(this.hostOf(nodeId), nodeId).node.call(call, signal);
  }

  guard(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#thrown ??= error;
    }
  }

  activated({ host, source, replaced, keptAs }: Activation): void {
    this.oracle.kept(host, source, replaced, keptAs);
  }

  /** Every command has the archive /shop/a.tar, with data that no copy has. */
  override async run(command: Command): Promise<Result> {
    const files = { "a.tar": toArchive({ data: this.oracle.create().text }), ...command.files };
    const earlier = this.line;
    await this.#start();
    this.line = command.line;
    this.#disturbNamed();
    const result = await super.run({ ...command, files });
    this.#disturbNamed();
    this.line = earlier;
    this.#rethrow();
    return result;
  }

  hostOf(nodeId: string): VolumeHost | undefined {
    return this.hosts.find(({ agent }) => agent.nodeId === nodeId);
  }

  isSticky({ serviceId, jobIteration }: Task): boolean {
    const [cluster] = this.view.find("cluster", { by: "all" });
    const own = this.view.get("service", serviceId)?.spec.annotations.labels[stickyLabel];
    // The swarm's default applies to the services that write to a named volume.
    const writes = this.view
      .get("service", serviceId)
      ?.spec.task.container?.mounts.some(
        (it) => it.type === "VOLUME" && it.source !== "" && !it.readonly,
      );
    const inherited =
      writes && jobIteration === undefined && cluster?.spec.annotations.labels[stickyLabel];
    return (own ?? inherited) === "true";
  }

  /** Runs a swarmctl command, a deployment (see `toDeployment`), or one of the events in `happen`. Returns what was printed. */
  async do(step: string): Promise<string> {
    this.log.push(`$ ${step}`);
    await this.#start();
    const isEvent = await this.happen(step);
    this.#rethrow();
    if (isEvent || this.#namesIdPrefix(step)) return "";
    const { exitCode, stdout, stderr } = await (step.startsWith("service move")
      ? this.#move(step)
      : this.#command(step));
    const [, volume = "", name] = /^volume choose (\S+) --node (\S+)/.exec(step) ?? [];
    const host = this.hosts.find((one) => one.name === name);
    if (host !== undefined && exitCode === 0) this.oracle.choose(host, volume, volume);
    // A command that has waited for its move is over, and so is the excuse.
    if (/ -d\b|^node drain/.test(step) && !step.includes("--dry-run")) this.#noteLeftData(stderr);
    for (const [, advice = ""] of stderr.matchAll(/run 'swarmctl (volume rm [^']+)'/g)) {
      if (advice.includes("--force"))
        throw new DataViolation("only copy", `harmful advice: ${advice}`);
      if (this.#random.chance(0.5)) await this.do(advice);
    }
    return stdout + stderr;
  }

  /** The user has been told that a move leaves a directory behind, or does not wait for a read-only volume's first data. */
  #noteLeftData(warnings: string): void {
    for (const [, slot = "", list = ""] of warnings.matchAll(
      /(\S+) moves without the data in (.*)/g,
    )) {
      const left = list.split(", ");
      for (const { source, stream } of this.#listMounts(slot)) {
        const isUnwritten =
          left.includes(`read-only volume ${source}`) && this.oracle.latestOf(stream).length === 0;
        if (isUnwritten || left.includes(`bind mount ${source}`)) this.oracle.excuse(slot, stream);
      }
    }
  }

  /** Rule: a move that leaves a directory behind says so, unless the user has asked for that. */
  async #move(step: string): Promise<Result> {
    const [, slot = "", target = ""] = /^service move (?:-d )?(\S+) (\S+)/.exec(step) ?? [];
    const host = this.hosts.find(({ name }) => name === target);
    const written = this.#listMounts(slot).filter(({ isWritable }) => isWritable);
    const skipsCopy = step.includes("--no-copy");
    const left = written.filter(({ source }) => skipsCopy || isHostPath(source));
    // A move can bring a volume to the host that has the slot's directories.
    const distant = left.filter(({ source }) => !host?.read(source)?.isLatest);
    for (const { stream } of left) this.oracle.permit(target, stream, true);
    const result = await this.#command(step);
    const { exitCode, stderr } = result;
    // After a timeout, the move continues.
    if (exitCode !== 0 && exitCode !== 9)
      for (const { stream } of left) this.oracle.permit(target, stream, false);
    if (exitCode !== 0 || host === undefined || / (?:-d|--detach)\b/.test(step)) return result;
    for (const { source, stream } of skipsCopy ? left : []) {
      // A move to the slot's own node starts no task that would use up the permit.
      this.oracle.permit(target, stream, false);
      this.oracle.choose(host, source, stream);
    }
    const isBehind = ({ source }: TaskMount) => placeOf(target, source).startsWith(target);
    if (
      !skipsCopy &&
      distant.some(isBehind) &&
      stderr.includes("is moving") &&
      !stderr.includes("moves without")
    )
      throw new DataViolation("effect", `${slot} has left a directory behind without a warning`);
    this.moved(slot, host, written);
    return result;
  }

  /** Rule: after a move has reported success, the slot runs on no other host that the swarm can reach. */
  protected moved(slot: string, target: VolumeHost, _written: readonly TaskMount[]): void {
    const isMoved = (task: Task) =>
      `${task.serviceAnnotations.name}.${task.slot}` === slot && task.desiredState === "RUNNING";
    const other = this.hosts.find(
      (it) => it !== target && it.isConnected && it.listRunning().some(isMoved),
    );
    if (other !== undefined)
      throw new DataViolation(
        "effect",
        `${slot} has moved to ${target.name}, but runs on ${other.name}`,
      );
  }

  async #command(line: string): Promise<Result> {
    const command = line.startsWith("deploy ") ? toDeployment(line) : { line };
    const result = await this.run({ ...command, line: `--timeout 60s ${command.line}` });
    this.log.push(`${result.stdout}${result.stderr}exit ${result.exitCode}`);
    if (
      !this.lacksRequests &&
      /^(volume|node|service move) /.test(line) &&
      result.writes.some((it) => it.endsWith("Resource"))
    )
      throw new Error(`'${line}' has written a record itself`);
    this.noteAvailability();
    return result;
  }

  #rethrow(): void {
    if (this.#thrown !== undefined) throw this.#thrown;
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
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
    const served = Object.entries(handlers).filter(
      ([name]) => !(this.lacksRequests && name in localDataRequests),
    );
    return {
      ...Object.fromEntries(served.map(([name, one]) => [name, guard(one)])),
      callEngine: async ({ nodeId, method, path, upload }) => {
        if (!this.isReachable(nodeId))
          throw new RpcError("UNAVAILABLE", "the node is not connected");
        const call = { method, path, headers: {}, ...(upload && { body: upload }) };
        const reply = await this.callNode(nodeId, call, new AbortController().signal);
        return { status: reply.status, body: await buffer(reply.body) };
      },
    };
  }

  /** If there is no service `db`, the word can match the ID of another, which the sequence did not mean. */
  #namesIdPrefix(step: string): boolean {
    const services = this.view.find("service", { by: "all" });
    const isMissing = !services.some(({ spec }) => spec.annotations.name === "db");
    const isNamed = /^service (?!create).* db\b/.test(step);
    return isNamed && isMissing && services.some(({ id }) => id.startsWith("db"));
  }

  #listMounts(key: string): readonly TaskMount[] {
    const [name = "", slot] = key.split(".");
    const [service] = this.view.find("service", { by: "name", name });
    if (service === undefined) return [];
    const { annotations: serviceAnnotations, task: spec } = service.spec;
    return mountsOf({ serviceAnnotations, spec, slot: Number(slot) });
  }

  /** Returns false if the step is not an event. */
  protected async happen(step: string): Promise<boolean> {
    const [event, word = "", source = ""] = step.split(" ");
    const host = this.hosts.find(({ name }) => name === word);
    if (event === "wait") await this.wait(Number(word) * 1000);
    else if (event === "older-leader") this.lacksRequests = true;
    else if (event === "new-leader") this.#changeLeader();
    else if (event === "save") this.#saved = { state: this.swarm.save(), at: this.swarm.now };
    else if (event === "restore") this.#restore();
    else if (host === undefined) return false;
    else if (event === "power-off") host.powerOff();
    else if (event === "shut-down") this.#shutDown(host);
    else if (event === "prune") await host.prune();
    else if (event === "erase") host.remove(source);
    else if (event === "provide") host.node.write(source, { readme: "no data" });
    else if (event === "power-on") host.agent.isCutOff = false;
    else if (event === "break" || event === "repair") host.isUnhealthy = event === "break";
    else if (event === "lose-request") host.activationFault = "request";
    else if (event === "lose-response") host.activationFault = "response";
    else if (event === "leave") this.#leave(host);
    else if (event === "rejoin") this.#join(host);
    else return false;
    this.noteAvailability();
    return true;
  }

  #shutDown(host: VolumeHost): void {
    const { agent } = host;
    agent.description ??= this.view.get("node", agent.nodeId)?.description;
    this.swarm.write((tx) => announceShutdown(tx, agent.nodeId));
    host.powerOff();
  }

  #changeLeader(): void {
    this.swarm.settle();
    this.#moves.changeLeader();
    this.swarm.changeLeader();
    this.#surveys.changeLeader();
  }

  #restore(): void {
    if (this.#saved === undefined) return;
    this.swarm.settle();
    this.#moves.changeLeader();
    this.oracle.restored(this.#saved.at);
    this.stops.disturbAll();
    this.swarm.restore(this.#saved.state);
    this.#surveys.changeLeader();
  }

  #leave(host: VolumeHost): void {
    if (host.agent !== undefined) host.powerOff();
    for (const { id } of this.view.find("node", { by: "name", name: host.name }))
      this.swarm.removeNode(id);
    this.swarm.settle();
  }

  /** The host keeps its data, and gets a new node ID. */
  #join(host: VolumeHost): void {
    this.#leave(host);
    this.#joinCount += 1;
    const id = `node-${this.#joinCount}`;
    const labels = {
      ...features,
      ...host.node.engineLabels,
      "swarmkit.ts.advertise-addr": addressOf(host.name),
      "swarmkit.ts.feature.pods": "true",
    };
    const plugins = [{ type: "Network", name: "overlay" }];
    const engine = { engineVersion: this.#engineVersion, labels, plugins };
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

  #disturbNamed(): void {
    const services = this.view.find("service", { by: "all" });
    this.stops.disturbNamed(
      this.line.split(" "),
      services.map(({ spec }) => spec.annotations.name),
    );
  }

  /** Renews the disturbances that last: the running command, the operations that continue after theirs, and hosts' faults. */
  noteDisturbances(): void {
    const { stops, view } = this;
    this.#disturbNamed();
    for (const [key, move] of listRecords(view, moveRecords))
      if (!isMoveOver(move)) stops.disturb(key.replace(/\.\d+$/, ""));
    for (const [key, restore] of listRecords(view, restoreRecords))
      if (isRestoreActive(restore) || restore.heldVolumes.length > 0) stops.disturb(key);
    for (const task of view.find("task", { by: "all" })) {
      const service = task.serviceAnnotations.name;
      const host = this.hostOf(task.nodeId);
      for (const mount of mountsOf(task)) stops.uses(service, mount, host?.name);
      const isUpdating = view.get("service", task.serviceId)?.updateStatus?.state.endsWith("ING");
      const isStranded = host?.unavailableAt === Number.POSITIVE_INFINITY;
      if (isUpdating || (isStranded && !isTerminal(task.status.state))) stops.disturb(service);
    }
  }

  /** Runs once for each second. */
  #step(): void {
    this.#rethrow();
    this.noteAvailability();
    for (const host of this.hosts) {
      if (this.#random.chance(0.2)) host.work();
      // The node's report of a change can be late.
      if (this.#random.chance(0.6)) host.node.tick();
      else host.node.followTasks();
    }
    this.#moves.step();
    this.#surveys.step();
    this.swarm.settle();
    this.noteDisturbances();
  }
}
