// Runs the real swarmctl against a real leader, in one process and in virtual time. A seeded scheduler chooses which
// request is served next, so concurrent and interrupted commands are reproducible.

import type {
  ApplyChangesRequest,
  CheckChangesRequest,
  CheckChangesResponse,
  DeepPartial,
  Service,
  WatchMessage,
} from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import type {
  HeldPort,
  MovedRoute,
  PathAnswer,
} from "../../../packages/spec/src/admission/index.ts";
import { reviewChanges } from "../../../packages/spec/src/admission/index.ts";
import { ownerIdOf } from "../../../packages/spec/src/releases/index.ts";
import type {
  ControlClient,
  ManagerMethod,
} from "../../../packages/swarmctl/src/client/control-client.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { fakeClient, type Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { fakeHost } from "../../../packages/swarmctl/src/testing/fake-host.ts";
import {
  type Run,
  type RunOptions,
  runSwarmctl,
} from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { factsOf } from "../../../packages/swarmd/src/core/control/admission.ts";
import { checkChange } from "../../../packages/swarmd/src/core/control/check-change.ts";
import {
  newIngressNetwork,
  newPredefinedNetworks,
} from "../../../packages/swarmd/src/core/leader/bootstrap.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { createPrng, type Prng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import type { UserPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import type { Commit, ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { compileFilter } from "../../../packages/swarmd/src/core/watch/event-filter.ts";
import { toWatchMessage } from "../../../packages/swarmd/src/core/watch/watch-message.ts";
import {
  rpcTable,
  type TableRpc,
} from "../../../packages/swarmd/src/shell/manager/api/rpc-table.ts";
import { aCluster, aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import { asLocal } from "../../../packages/swarmd/src/testing/control-caller.ts";
import { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";
import { callAs, isServedForUsers, type MoreApis } from "./user-calls.ts";

export interface Command {
  readonly line: string;
  /** The contents of files in the project directory, by name. */
  readonly files?: Readonly<Record<string, string>>;
  /** The project directory, and the host on which the command runs. By default, /shop on a workstation. */
  readonly checkout?: {
    readonly dir: string;
    readonly hostname: string;
    readonly addresses: readonly string[];
  };
  /** Called before each request. Returning true kills the process. */
  readonly isKilled?: (writes: readonly string[], requests: number) => boolean;
  /** Delays a request, for example to run another command first. */
  readonly meanwhile?: (requests: number) => Promise<void>;
  /** Called before each request is answered. */
  readonly observe?: (name: string) => void;
  /** Simulates a Docker manager or an older release, which has no dry-run API. */
  readonly lacksDryRun?: boolean;
  /** Simulates a manager without ApplyChanges. */
  readonly lacksTransactions?: boolean;
  /** Simulates a manager without GetStackState. */
  readonly lacksStackState?: boolean;
  /** By default, the command uses the control socket. */
  readonly user?: UserPrincipal;
  readonly startsAfterMs?: number;
  /** The response to confirmation prompts. */
  readonly answer?: boolean | ((question: string) => boolean);
  /** The credentials stored by `docker login`, by registry. */
  readonly logins?: Readonly<Record<string, string>>;
  /** Runs the command instead of this release's swarmctl, or with other options. */
  readonly program?: typeof runSwarmctl;
  /** Replaces parts of the command's surroundings, such as its terminal. */
  readonly world?: RunOptions["world"];
}

export interface Result extends Pick<Run, "stdout" | "stderr"> {
  /** Undefined if the command was killed. */
  readonly exitCode: number | undefined;
  /** The method names of the requests that changed the store. A transaction counts as its changes, without its report. */
  readonly writes: readonly string[];
  readonly elapsedMs: number;
}

export interface NodeParts {
  readonly id: string;
  readonly hostname?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly engineLabels?: Readonly<Record<string, string>>;
  readonly resources?: { readonly nanoCpus: number; readonly memoryBytes?: number };
}

/** A command that has not finished. */
interface Process {
  readonly requests: (() => void)[];
  readonly timers: Map<() => void, number>;
  servedCount: number;
  /** The requests to nodes that have no response yet. A node may need time to pass. */
  engineCallCount: number;
  result: Result | undefined;
}

/** A task with this command runs briefly and then exits with an error. */
export const crashingCommand = "false";
const stepMs = 1000;
const commandMsMax = 3_600_000;

export class DeployWorld {
  readonly swarm: SwarmWorld;
  /** While true, tasks with the crashing command keep running. */
  isCauseFixed = false;
  /** The digests of the pushed images whose data no manager has. */
  missing: string[] = [];
  /** The nodes that have not answered the leader before its last review. */
  protected silentNodeIds: readonly string[] = [];
  protected closedRoutes: readonly MovedRoute[] = [];
  protected heldPorts: readonly HeldPort[] = [];
  protected pathAnswers: readonly PathAnswer[] = [];
  /** Called each time the clock advances. */
  onStep: () => void = () => undefined;
  onCommit: (commit: Commit) => void = () => undefined;
  /** Further parts of the manager, for the requests of users. */
  apis: MoreApis = {};
  readonly #prng: Prng;
  readonly #watchers = new Set<(commit: Commit) => void>();
  #runCount = 0;

  constructor(seed = 1, nodes: readonly NodeParts[] = [{ id: "node-1" }, { id: "node-2" }]) {
    this.#prng = createPrng(seed);
    this.swarm = new SwarmWorld(createPrng(seed + 1), (commit) => {
      this.onCommit(commit);
      for (const watcher of this.#watchers) watcher(commit);
    });
    this.swarm.changeLeader();
    this.swarm.write((tx) => {
      tx.create("cluster", aCluster());
      const predefined = newPredefinedNetworks(this.swarm.controlContext().ids);
      for (const network of [newIngressNetwork("ingress"), ...predefined]) {
        tx.create("network", network);
      }
      return succeed(undefined);
    });
    for (const node of nodes) this.addNode(node);
    this.advance(10_000);
  }

  /** The node connects when time next advances. */
  addNode({
    id,
    hostname = id,
    labels = {},
    engineLabels = {},
    resources = { nanoCpus: 1e9 },
  }: NodeParts): void {
    const plugins = ["overlay", "host", "bridge"].map((name) => ({ type: "Network", name }));
    const description = { hostname, resources, engine: { plugins, labels: engineLabels } };
    const node = aNode({
      id,
      spec: { annotations: { labels } },
      status: { state: "UNKNOWN" },
      description,
    });
    this.swarm.write((tx) => succeed(tx.create("node", node)));
    this.swarm.addAgent(id).isJobBroken = ({ serviceAnnotations, spec }) =>
      !this.isCauseFixed &&
      ownerIdOf({ annotations: serviceAnnotations }) !== undefined &&
      spec.container?.args[0] === crashingCommand;
  }

  get view(): ReadView {
    return this.swarm.view;
  }

  get #facts() {
    const { closedRoutes, heldPorts, missing: missingImages, pathAnswers, silentNodeIds } = this;
    return { closedRoutes, heldPorts, missingImages, pathAnswers, silentNodeIds };
  }

  advance(spanMs: number): void {
    for (let passed = 0; passed < spanMs; passed += stepMs) {
      for (const agent of this.isCauseFixed ? [] : this.swarm.agents.values()) {
        for (const [id, { task, state }] of agent.tasks) {
          const isBroken = task.spec.container?.args[0] === crashingCommand;
          if (isBroken && state === "RUNNING") agent.exit(id, "FAILED");
        }
      }
      this.swarm.advance(stepMs);
      this.onStep();
    }
  }

  /** Like `advance`, but asynchronous work, such as that of a node's real code, continues after each second. */
  async wait(spanMs: number): Promise<void> {
    await this.swarm.catchUp();
    for (let passed = 0; passed < spanMs; passed += stepMs) {
      this.advance(stepMs);
      await this.swarm.catchUp();
    }
  }

  async run(command: Command): Promise<Result> {
    const [result] = await this.runTogether([command]);
    if (result === undefined) throw new Error("the command has no result");
    return result;
  }

  /** Runs commands concurrently. Time advances only when no request is pending. */
  async runTogether(commands: readonly Command[]): Promise<readonly Result[]> {
    const processes = commands.map((command) => this.#start(command));
    this.#runCount += 1;
    const endMs = this.swarm.now + commandMsMax;
    for (;;) {
      await this.swarm.catchUp();
      const live = processes.filter(({ result }) => result === undefined);
      if (live.length === 0) break;
      // A command with no pending request or timer is still loading its modules.
      if (live.some((it) => it.requests.length + it.timers.size + it.engineCallCount === 0))
        continue;
      if (live.some(({ servedCount }) => servedCount > 0)) continue;
      const asking = live.filter(({ requests }) => requests.length > 0);
      const next = asking[Math.floor(this.#prng() * asking.length)];
      if (next !== undefined) next.requests.shift()?.();
      else if (this.swarm.now < endMs) this.#passTime(live);
      else throw new Error(`a command has not ended within an hour: ${commands[0]?.line}`);
    }
    this.#runCount -= 1;
    if (this.#runCount === 0) this.#watchers.clear();
    return processes.flatMap(({ result }) => result ?? []);
  }

  /** Returns a client whose requests are answered at once. */
  connect(): ControlClient {
    return this.#toClient({ line: "" }, []);
  }

  protected extendHandlers(handlers: Handlers): Handlers {
    return handlers;
  }

  /** A world that changes what a list returns has no snapshots, which would bypass that. */
  #toClient(command: Command, writes: string[]): ControlClient {
    const own = this.#toHandlers(command, writes);
    const all = this.extendHandlers(own);
    const { GetStackState: _, ...separate } = all;
    const changesList = (Object.keys(own) as (keyof Handlers)[]).some(
      (name) => name.startsWith("List") && all[name] !== own[name],
    );
    return fakeClient(changesList ? separate : all);
  }

  #passTime(processes: readonly Process[]): void {
    this.advance(stepMs);
    for (const { timers } of processes) {
      for (const [fire, dueMs] of timers) if (dueMs <= this.swarm.now) fire();
    }
  }

  #start(command: Command): Process {
    const process: Process = {
      requests: [],
      timers: new Map(),
      servedCount: 0,
      engineCallCount: 0,
      result: undefined,
    };
    const writes: string[] = [];
    const startMs = this.swarm.now;
    const end = (run: Pick<Result, "stdout" | "stderr" | "exitCode">): void => {
      const { stdout, stderr, exitCode } = run;
      process.result = { stdout, stderr, exitCode, writes, elapsedMs: this.swarm.now - startMs };
    };
    const direct = this.#toClient(command, writes);
    let count = 0;
    const call = async (name: ManagerMethod & TableRpc, request: object): Promise<unknown> => {
      await new Promise<void>((resolve) => {
        process.requests.push(() => {
          count += 1;
          if (command.isKilled?.(writes, count) !== true) resolve();
          else end({ stdout: "", stderr: "", exitCode: undefined });
        });
      });
      process.servedCount += 1;
      try {
        await command.meanwhile?.(count);
        command.observe?.(name);
        if (command.user === undefined || !isServedForUsers(name, this.apis))
          return await direct.call(name, request);
        const response = await callAs(this.swarm, command.user, name, request, this.apis);
        writes.push(...listWrites(name, request));
        return response;
      } finally {
        process.servedCount -= 1;
      }
    };
    const callEngine: ControlClient["callEngine"] = (...parts) => {
      process.engineCallCount += 1;
      return direct.callEngine(...parts).finally(() => {
        process.engineCallCount -= 1;
      });
    };
    const files = Object.entries(command.files ?? {});
    const { answer, checkout } = command;
    const dir = checkout?.dir ?? "/shop";
    void (command.program ?? runSwarmctl)(command.line, {
      files: new Map(files.map(([name, text]) => [`${dir}/${name}`, Buffer.from(text)])),
      logins: command.logins ?? {},
      world: {
        ...(answer !== undefined && {
          confirm: async (question) => (typeof answer === "boolean" ? answer : answer(question)),
        }),
        ...(checkout && {
          dir,
          environment: { PWD: dir, HOME: `/users/${checkout.hostname}` },
          findHost: async () => ({ ...fakeHost(), identify: () => checkout }),
        }),
        ...command.world,
        now: () => this.swarm.now,
        pause: (delayMs, signal) => this.#pause(process, delayMs, signal),
        connect: async () => {
          const { startsAfterMs: delayMs } = command;
          if (delayMs !== undefined)
            await this.#pause(process, delayMs, new AbortController().signal);
          return { ...direct, call: call as ControlClient["call"], callEngine };
        },
      },
    }).then(end);
    return process;
  }

  #pause({ timers }: Process, delayMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const fire = (): void => {
        timers.delete(fire);
        resolve();
      };
      timers.set(fire, this.swarm.now + delayMs);
      signal.addEventListener("abort", fire, { once: true });
    });
  }

  #toHandlers(
    {
      lacksDryRun = false,
      lacksTransactions = lacksDryRun,
      lacksStackState = lacksTransactions,
    }: Command,
    writes: string[],
  ): Handlers {
    const { swarm } = this;
    const control = Object.entries(rpcTable).flatMap(([method, handler]) => {
      if (handler.kind === "shell" || (lacksTransactions && method === "ApplyChanges")) return [];
      if (lacksStackState && method === "GetStackState") return [];
      const run = handler.run as (...parts: readonly unknown[]) => Outcome<object>;
      const answer = (request: object): object => {
        if (handler.kind === "read")
          return unwrap(run(request, swarm.view, asLocal(swarm.controlContext())));
        const response = unwrap(
          swarm.write((tx) =>
            run(request, tx, asLocal({ ...swarm.controlContext(), ...this.#facts })),
          ),
        );
        writes.push(...listWrites(method, request));
        swarm.settle();
        return response;
      };
      return [[method, answer]];
    });
    const dryRun: Handlers = {
      CheckChanges: (request) => this.#checkChanges(request),
      PlanChanges: (request) =>
        unwrap(
          this.swarm.plan(request.changes, request.serviceIds, {
            ...factsOf(request, undefined),
            ...this.#facts,
          }),
        ),
    };
    return {
      ...Object.fromEntries(control),
      ...(lacksDryRun ? {} : dryRun),
      FindMissingImages: () => ({ digests: this.missing }),
      ResolveImage: ({ image }) => ({ image }),
      watch: (request) => this.#watch(request),
      subscribeLogs: async function* () {
        yield { messages: [{ data: Buffer.from("cannot open \u001b[2Jconfig\n") }] };
      },
    };
  }

  #checkChanges(request: CheckChangesRequest): CheckChangesResponse {
    const { changes } = request;
    const scratch = this.swarm.scratch();
    const measure = (service: Service): number => getCodec("Service").encode(service).length;
    const context = { ...this.swarm.controlContext(), measure };
    const refusals = changes.flatMap((change, index) => {
      const refusal = scratch((tx) => checkChange(change, tx, context));
      return refusal === undefined ? [] : [{ ...refusal, index }];
    });
    const findings = reviewChanges(this.view, changes, {
      ...factsOf(request, undefined),
      ...this.#facts,
    });
    return { refusals, findings, isReviewed: true };
  }

  async *#watch({ entries }: Parameters<NonNullable<Handlers["watch"]>>[0]) {
    const watched = { filter: unwrap(compileFilter(entries)), includeOldObject: false };
    const queue: WatchMessage[] = [{ events: [] }];
    let wake = (): void => undefined;
    this.#watchers.add((commit) => {
      const message = toWatchMessage(commit, watched);
      if (message !== undefined) queue.push(message);
      wake();
    });
    for (;;) {
      const message = queue.shift();
      if (message !== undefined) yield message;
      else await new Promise<void>((resolve) => (wake = resolve));
    }
  }
}

function listWrites(method: string, request: object): string[] {
  if (method !== "ApplyChanges")
    return rpcTable[method as TableRpc].kind === "write" ? [method] : [];
  const { changes = [] }: DeepPartial<ApplyChangesRequest> = request;
  return changes
    .flatMap((change) => Object.entries(change))
    .filter(([, request]) => typeof request === "object")
    .map(([field]) => field.replace(/^./, (letter) => letter.toUpperCase()));
}

function unwrap<T>(outcome: Outcome<T>): T {
  if (outcome.ok) return outcome.value;
  const status = outcome.code.toUpperCase().replaceAll("-", "_") as RpcError["status"];
  throw new RpcError(status, outcome.message, false, outcome.finding);
}
