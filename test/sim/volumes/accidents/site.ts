// One of the swarms that share a repository. Everything between swarmctl and the restic program is the real code.
import { buffer } from "node:stream/consumers";
import type { StoreSnapshot } from "../../../../packages/proto/gen/types.ts";
import type { Handlers } from "../../../../packages/swarmctl/src/testing/fake-client.ts";
import {
  type RepositoryJob,
  RepositoryPlanner,
  type RepositoryResult,
} from "../../../../packages/swarmd/src/core/backups/repository-planner.ts";
import { LeaderJobs } from "../../../../packages/swarmd/src/core/leader/leader-jobs.ts";
import { succeed } from "../../../../packages/swarmd/src/core/lib/outcome.ts";
import { ProblemScan } from "../../../../packages/swarmd/src/core/problems/problem-scan.ts";
import { silentLogger } from "../../../../packages/swarmd/src/shell/base/log.ts";
import { fetchSwarm } from "../../../../packages/swarmd/src/shell/manager/backups/fetch-swarm.ts";
import type { RepositoryServices } from "../../../../packages/swarmd/src/shell/manager/backups/job-context.ts";
import { RepositoryApi } from "../../../../packages/swarmd/src/shell/manager/backups/repository-api.ts";
import type { ResticCall } from "../../../../packages/swarmd/src/shell/manager/backups/restic-process.ts";
import { writeBackup } from "../../../../packages/swarmd/src/shell/manager/snapshots/backup-writer.ts";
import { aCluster, aNode } from "../../../../packages/swarmd/src/testing/builders.ts";
import { toBytes } from "../../node/memory-programs.ts";
import { SimulatedNode } from "../../node/simulated-node.ts";
import { type Command, DeployWorld, type Result } from "../../stacks/deploy-world.ts";

export interface Surroundings {
  /** For temporary files. */
  readonly directory: string;
  /** Encoding every state would take most of the time, so the repository has only a key of this map. */
  readonly states: Map<string, StoreSnapshot>;
  runRestic(site: Site, call: ResticCall): Promise<string>;
  finished(site: Site, job: RepositoryJob, result: RepositoryResult): void;
}

/** A planner whose deadline is further away has nothing to do. */
const idleMs = 2000;
/** For a planner that keeps looking for work, as while a node reconnects. */
const patienceMs = 15_000;
const busyMsMax = 3_600_000;

export class Site extends DeployWorld {
  readonly name: string;
  /** The only node. */
  readonly node: SimulatedNode;
  /** The leader changes when jobs have started or finished this many further requests. */
  requestsUntilElection = Infinity;
  readonly #around: Surroundings;
  readonly #api: RepositoryApi;
  readonly #jobs: LeaderJobs<RepositoryJob, RepositoryResult>;
  readonly #timers = new Map<() => void, number>();
  #term = new AbortController();
  #runningCount = 0;
  #working: Promise<void> | undefined;
  /** An error of the simulation, which a job or a command would report as its own. */
  #error: unknown;

  constructor(name: string, seed: number, around: Surroundings) {
    super(seed, []);
    const { swarm } = this;
    this.name = name;
    this.#around = around;
    this.node = new SimulatedNode({ hostname: name, now: () => swarm.now });
    this.onStep = () => this.node.tick();
    const services = this.#createServices();
    this.#api = new RepositoryApi(services, silentLogger);
    this.apis = { repository: this.#api };
    this.#jobs = new LeaderJobs(services.store, () => new RepositoryPlanner(services));
    this.onCommit = (commit) => this.#jobs.handle(commit, swarm.now);
  }

  /** Does what `swarmd --restore KIT` does before it starts. */
  async fetch(kit: Readonly<Record<string, string>>): Promise<void> {
    const { ids, now: nowMs } = this.swarm.controlContext();
    const runRestic = (call: ResticCall) => this.#runRestic(call);
    const given = { cacheDirectory: this.#around.directory, ids, nowMs, runRestic };
    this.swarm.restore((await fetchSwarm(kit, given)).store);
  }

  async start(): Promise<void> {
    const { name: id, swarm } = this;
    const engine = {
      labels: this.node.engineLabels,
      plugins: [{ type: "Network", name: "overlay" }],
    };
    const node = aNode({
      id,
      role: "MANAGER",
      spec: { desiredRole: "MANAGER" },
      status: { state: "UNKNOWN" },
      description: { hostname: id, engine },
      managerStatus: { leader: true },
    });
    swarm.write((tx) => succeed(tx.create("node", node)));
    this.node.attach(swarm, swarm.addAgent(id));
    await this.wait(2000);
    this.#jobs.start(swarm.now);
  }

  changeLeader(): void {
    this.#term.abort(new Error("leadership was lost"));
    this.#term = new AbortController();
    this.#jobs.stop();
    this.swarm.settle();
    this.swarm.changeLeader();
    this.#jobs.start(this.swarm.now);
  }

  override async run(command: Command): Promise<Result> {
    const result = await super.run({ ...command, meanwhile: () => this.work() });
    await this.work();
    return result;
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return {
      ...handlers,
      callEngine: async ({ method, path }) => {
        const reply = await this.node.call({ method, path, headers: {} }, this.#term.signal);
        return { status: reply.status, body: await buffer(reply.body) };
      },
    };
  }

  /** Performs the jobs that are due. */
  async work(): Promise<void> {
    this.#working ??= this.#work().catch((error) => {
      this.#error ??= error;
    });
    await this.#working;
    this.#working = undefined;
    if (this.#error !== undefined) throw this.#error;
  }

  /** A site's volumes have one file. */
  read(volume: string): string | undefined {
    return this.node.read(volume)?.["rows"];
  }

  write(volume: string, rows: string): void {
    this.node.write(volume, { rows });
  }

  /** The volumes of the running tasks. */
  listUsed(): readonly string[] {
    const running = this.node.listContainers().filter(({ State }) => State === "running");
    return running.flatMap(({ Mounts }) => Mounts ?? []).flatMap(({ Name }) => Name ?? []);
  }

  /** What `doctor`, the UIs and the notifications report. */
  listProblems(): readonly string[] {
    const { now, view } = this.swarm;
    const scan = new ProblemScan();
    while (scan.step(view, now, now, []) === undefined);
    return scan.problems.map(({ code }) => code);
  }

  async #work(): Promise<void> {
    const { swarm } = this;
    const startedAt = swarm.now;
    for (let busyAt = swarm.now; swarm.now < startedAt + busyMsMax; swarm.advance(1000)) {
      this.node.tick();
      swarm.settle();
      await swarm.catchUp();
      for (const [fire, atMs] of [...this.#timers])
        if (atMs <= swarm.now && this.#timers.delete(fire)) fire();
      const jobs = this.#planAt <= swarm.now ? this.#jobs.tick(swarm.now) : [];
      swarm.settle();
      for (const job of jobs) this.#perform(job).catch((error) => (this.#error ??= error));
      if (this.#runningCount > 0) {
        busyAt = swarm.now;
        await runJobs();
      } else if (this.#planAt > swarm.now + idleMs || swarm.now > busyAt + patienceMs) return;
    }
    throw new Error(`the jobs of ${this.name} have not ended within an hour`);
  }

  get #planAt(): number {
    return this.#jobs.nextDeadline() ?? Infinity;
  }

  async #perform(job: RepositoryJob): Promise<void> {
    const { signal } = this.#term;
    this.#runningCount += 1;
    const result = await this.#api.perform(job, signal);
    this.#runningCount -= 1;
    this.#jobs.finished(job, result, this.swarm.now);
    if (!signal.aborted) this.#around.finished(this, job, result);
  }

  /** The leader can change before a request has taken effect, or afterward. */
  async #request<T>(signal: AbortSignal, serve: () => Promise<T>): Promise<T> {
    const count = (): void => {
      if (this.#runningCount > 0 && --this.requestsUntilElection === 0) this.changeLeader();
      signal.throwIfAborted();
    };
    count();
    const response = await serve().catch((error) => {
      if (error instanceof TypeError) this.#error ??= error;
      throw error;
    });
    count();
    return response;
  }

  async *#runRestic(call: ResticCall): AsyncGenerator<Uint8Array> {
    const output = await this.#request(call.signal, () => this.#around.runRestic(this, call));
    const store = this.#around.states.get(output);
    if (store === undefined) yield Buffer.from(output);
    else
      yield* writeBackup({
        store,
        clusterId: aCluster().id,
        index: 1,
        term: 1,
        createdAtMs: 1,
        unlockKey: undefined,
      });
  }

  #createServices(): RepositoryServices {
    const { swarm } = this;
    const { directory, states } = this.#around;
    const now = () => swarm.now;
    return {
      store: {
        view: () => swarm.view,
        readFresh: async () => succeed(swarm.view),
        scratch: async () => succeed(swarm.scratch()),
        batch: (run) => swarm.batch(run) ?? true,
        write: async (change, author) => {
          const outcome = swarm.write(change, author);
          swarm.settle();
          return outcome;
        },
      },
      callNode: (_nodeId, call, signal) =>
        this.#request(signal, () => this.node.call(call, signal)),
      saveState: () => {
        const key = `state ${states.size}`;
        states.set(key, swarm.save());
        return toBytes(() => key);
      },
      runRestic: (call: ResticCall) => this.#runRestic(call),
      // A site has no pushed images.
      blobs: {} as RepositoryServices["blobs"],
      paths: { blobs: directory, restic: directory },
      clock: {
        now,
        setTimer: (atMs: number, fire: () => void) => {
          this.#timers.set(fire, atMs);
          return () => this.#timers.delete(fire);
        },
      },
      wallNow: now,
      ids: swarm.controlContext().ids,
    };
  }
}

/** Virtual time stands still while a job uses real files, or the speed of the disk would change the sequence. */
async function runJobs(): Promise<void> {
  do await new Promise(setImmediate);
  while (process.getActiveResourcesInfo().some((type) => /^(FS|Close)Req/.test(type)));
}
