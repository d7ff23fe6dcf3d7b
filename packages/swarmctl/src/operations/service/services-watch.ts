// Watches services on a single stream until they converge or one fails, and reports progress on stderr.

import type { Node, Service } from "@swarmkit/proto/types";
import { findHoldReason } from "@swarmkit/spec/releases";
import { ObjectTable } from "../../base/object-table.ts";
import type { NamesById } from "../../format/names.ts";
import { describeWaiting } from "../../format/rollout.ts";
import type { CommandContext } from "../command/context.ts";
import { loadNodeNames } from "../load-names.ts";
import type { CrashLimit } from "../rollout/crash-watch.ts";
import type { Verdict } from "../rollout/judge.ts";
import { isBlocked, isSettling } from "../rollout/outcome.ts";
import { PortReporter } from "../rollout/port-reporter.ts";
import { ServiceView } from "../rollout/service-view.ts";
import { WatchedService } from "../rollout/watched-service.ts";
import { type NextMessage, watchActions, watchSwarm } from "../watch-swarm.ts";
import { loadWayBack } from "./load-way-back.ts";
import { RolloutOutput } from "./rollout-output.ts";

export interface WatchOptions {
  readonly isQuiet: boolean;
  /** Without one, a service that crashes is awaited indefinitely. */
  readonly crashLimit: CrashLimit | undefined;
  /** Set if the services are promoted and rolled back together. */
  readonly stack?: string | undefined;
}

export interface AddedService {
  readonly service: Service;
  /** Tasks that have not changed since this version are not reported. */
  readonly sinceIndex: number;
  /** The user requested a rollback, so it does not count as a failure. */
  readonly isRollback: boolean;
  readonly isScaling?: boolean;
  /** The command has not written the service. */
  readonly isUnchanged?: boolean;
}

/** The service that ended a wait. The verdict is `under-way` on a timeout. */
export interface WatchFailure {
  readonly watched: WatchedService;
  readonly verdict: Exclude<Verdict, { readonly kind: "done" }>;
}

/** Returns the service that has failed, or else one to wait for. */
type Choose = (all: readonly WatchedService[]) => WatchedService | undefined;

/**
 * A watch accepts 100 entries, and each service needs two. Above this limit, all services are watched and filtered
 * locally.
 */
const filteredServicesMax = 49;

export class ServicesWatch {
  readonly #context: CommandContext;
  readonly #options: WatchOptions;
  readonly #nodeNames: NamesById;
  readonly #output: RolloutOutput;
  readonly #ports = new PortReporter();
  readonly #services = new Map<string, WatchedService>();
  #nodes = new ObjectTable<Node>([]);
  /** When a service was last seen starting. Other services may crash until it is up. */
  #startingMs = -Infinity;

  static async open(context: CommandContext, options: WatchOptions): Promise<ServicesWatch> {
    return new ServicesWatch(context, options, await loadNodeNames(context));
  }

  private constructor(context: CommandContext, options: WatchOptions, nodeNames: NamesById) {
    this.#context = context;
    this.#options = options;
    this.#nodeNames = nodeNames;
    this.#output = new RolloutOutput(context, { nodeNames, isQuiet: options.isQuiet });
  }

  /** Adding a service that is already watched keeps its state. */
  add({ service, ...added }: AddedService): void {
    if (this.#services.has(service.id)) return;
    const nowMs = this.#context.now();
    const options = { ...added, nodeNames: this.#nodeNames, nowMs };
    const watched = new WatchedService(service, options, this.#options.crashLimit);
    this.#services.set(service.id, watched);
  }

  get(id: string): WatchedService | undefined {
    return this.#services.get(id);
  }

  remove(id: string): void {
    this.#services.delete(id);
  }

  /**
   * Resolves with undefined once all the named services are running at the same time. A failure of any service ends the
   * wait.
   */
  async until(names: ReadonlySet<string>): Promise<WatchFailure | undefined> {
    return await this.#watch((all) => {
      const failed = all.find(({ progress }) => hasFailed(progress.verdict));
      return (
        failed ?? all.find(({ name, progress }) => names.has(name) && !isDone(progress.verdict))
      );
    });
  }

  /**
   * After a rollback, which needs no decision, follows the updates of the named services to their outcomes. Ends early
   * if any service needs the user, or might wait forever.
   */
  async settle(names: ReadonlySet<string>): Promise<WatchFailure | undefined> {
    return await this.#watch((all) => {
      const failed = all.find(
        ({ progress: { verdict } }) => hasFailed(verdict) && verdict.kind !== "rolled-back",
      );
      if (failed !== undefined || all.some(isBlocked)) return failed;
      return all.find((watched) => names.has(watched.name) && isSettling(watched));
    });
  }

  async #watch(choose: Choose): Promise<WatchFailure | undefined> {
    return await watchSwarm(this.#context, {
      entries: this.#listEntries(),
      say: (line) => this.#output.say(line),
      list: () => this.#list([...this.#services.values()]),
      follow: (next, deadlineMs) => this.#follow(next, choose, deadlineMs),
    });
  }

  #listEntries(): readonly { kind: string; action: number }[] {
    const ids = [...this.#services.keys()];
    const entries =
      ids.length > filteredServicesMax
        ? [{ kind: "service" }, { kind: "task" }]
        : ids.flatMap((id) => [
            { kind: "service", filters: [{ id }] },
            { kind: "task", filters: [{ serviceId: id }] },
          ]);
    // Nodes go down, and report the ports that they cannot open.
    return [...entries, { kind: "node" }].map((entry) => ({ ...entry, action: watchActions.all }));
  }

  async #follow(
    next: NextMessage,
    choose: Choose,
    deadlineMs: number,
  ): Promise<WatchFailure | undefined> {
    const { now } = this.#context;
    const all = [...this.#services.values()];
    for (;;) {
      await this.#loadWaysBack(all);
      this.#look(all, now() >= deadlineMs);
      if (noteRollouts(all)) this.#look(all, false);
      const watched = choose(all);
      const verdict = watched?.progress.verdict;
      if (watched === undefined || verdict === undefined || isDone(verdict)) {
        this.#output.finish();
        return undefined;
      }
      if (hasFailed(verdict) || now() >= deadlineMs) {
        if (hasFailed(verdict)) this.#output.finish();
        else this.#output.draw(all);
        return { watched, verdict };
      }
      this.#output.draw(all);
      await this.#takeChanges(next, all, Math.min(this.#output.frameDueMs, deadlineMs));
    }
  }

  async #loadWaysBack(all: readonly WatchedService[]): Promise<void> {
    for (const watched of all) {
      const { service, tasks } = watched.view ?? {};
      if (service === undefined || findHoldReason(service) !== "promotion") continue;
      const release = { service, stack: this.#options.stack };
      watched.wayBack ??= await loadWayBack(this.#context, release, tasks);
    }
  }

  #look(all: readonly WatchedService[], isOutOfTime: boolean): void {
    const nowMs = this.#context.now();
    if (all.some(({ isStarting }) => isStarting)) this.#startingMs = nowMs;
    for (const watched of all) {
      if (!watched.hasChanged && nowMs < watched.checkAtMs && !isOutOfTime) continue;
      const progress = watched.look(nowMs, this.#startingMs);
      const service = watched.view?.service;
      const isLast = progress.verdict.kind !== "under-way";
      for (const line of this.#ports.take(service, this.#nodes, isLast || isOutOfTime))
        this.#output.say(line);
      this.#output.report(progress);
      const waiting =
        service && describeWaiting(service, watched.wayBack ?? {}, this.#options.stack);
      if (waiting !== undefined && waiting !== watched.waiting) this.#output.say(waiting);
      watched.waiting = waiting;
      const isStaged = service !== undefined && findHoldReason(service) === "staged";
      if (isLast && !isStaged && !watched.isConcluded) this.#output.conclude(watched);
      watched.isConcluded = isLast;
    }
  }

  async #takeChanges(
    next: NextMessage,
    all: readonly WatchedService[],
    latestMs: number,
  ): Promise<void> {
    const outdated = all.filter(({ view }) => view?.isOutdated === true);
    if (outdated.length > 0) return await this.#list(outdated);
    const wakeMs = all.reduce((soonest, { checkAtMs }) => Math.min(soonest, checkAtMs), latestMs);
    const message = await next(wakeMs);
    if (message === undefined) return;
    for (const event of message.events) {
      const { node, service, task } = event.object ?? {};
      this.#nodes.apply(event.action, node);
      const owner = this.#services.get(service?.id ?? task?.serviceId ?? "");
      owner?.view?.apply(event);
      const affected = node === undefined ? [owner] : all;
      for (const watched of affected) if (watched !== undefined) watched.hasChanged = true;
    }
  }

  async #list(listed: readonly WatchedService[]): Promise<void> {
    const { client } = this.#context;
    const serviceIds = listed.map(({ id }) => id);
    // List services before tasks, so that a concurrent spec change marks the view as outdated instead of making tasks
    // look up to date.
    const { services } = await client.call("ListServices", { filters: { idPrefixes: serviceIds } });
    const [{ nodes }, { tasks }, upToDate] = await Promise.all([
      client.call("ListNodes", {}),
      client.call("ListTasks", { filters: { serviceIds } }),
      client.call("ListTasks", { filters: { serviceIds, upToDate: true } }),
    ]);
    this.#nodes = new ObjectTable(nodes);
    const upToDateIds = new Set(upToDate.tasks.map(({ id }) => id));
    const servicesById = new Map(services.map((service) => [service.id, service]));
    const tasksByService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
    for (const watched of listed) {
      const service = servicesById.get(watched.id);
      const own = tasksByService.get(watched.id) ?? [];
      watched.view =
        service && new ServiceView({ service, tasks: own, upToDateIds, nodes: () => this.#nodes });
      watched.hasChanged = true;
    }
  }
}

/** Tells each service whether another one is rolling out. Returns whether any service must be judged again. */
function noteRollouts(all: readonly WatchedService[]): boolean {
  const rolling = all.filter(({ isRollingOut }) => isRollingOut);
  for (const watched of all) {
    const awaitsOthers = rolling.some((other) => other !== watched);
    watched.hasChanged ||= awaitsOthers !== watched.awaitsOthers;
    watched.awaitsOthers = awaitsOthers;
  }
  return all.some(({ hasChanged }) => hasChanged);
}

function isDone(verdict: Verdict): verdict is { readonly kind: "done" } {
  return verdict.kind === "done";
}

function hasFailed({ kind }: Verdict): boolean {
  return kind !== "done" && kind !== "under-way";
}
