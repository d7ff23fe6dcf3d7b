// Applies a plan. After each stage and each conflict, it reads the swarm and plans again, so it finishes only when the
// swarm matches the files. The next deployment resumes an interrupted one in the same way.

import type { Service } from "@swarmkit/proto/types";
import { listImages } from "@swarmkit/spec/pods";
import type { DependencyCondition } from "@swarmkit/spec/stack";
import { CliError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { asReviewed } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { reportActivity } from "../../operations/progress-output.ts";
import { RetryBudget } from "../../operations/retry-budget.ts";
import { confirmRisks } from "../../operations/risks.ts";
import { type Prepared, planAndCheck } from "../check/plan-and-check.ts";
import { type Change, withRevision } from "../history/record-revision.ts";
import { digestOf } from "../plan/data-plan.ts";
import { findJointCreations } from "../plan/joint-creations.ts";
import type { Changes, ObjectChange, ServiceChange } from "../plan/list-changes.ts";
import type { StackPlan } from "../plan/plan.ts";
import { type EarlyRole, findEarlyRoles, listEarlyChanges } from "../plan/plan-hooks.ts";
import { groupServices } from "../plan/service-groups.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import { nameOf, ofStack, type Present } from "../present.ts";
import { isOnOneTerminal } from "../report/release-report.ts";
import { loadSnapshot, type StackSnapshot } from "../snapshot.ts";
import { storeWithDeployment } from "../stored/keep-project.ts";
import { limitRights } from "../stored/limit-rights.ts";
import { announceChanges } from "./announce-changes.ts";
import { awaitGone, withRuns } from "./await-gone.ts";
import type { DeploymentLease } from "./deployment-lease.ts";
import { ExpectedSpecs } from "./expected-specs.ts";
import { removeParts } from "./remove-parts.ts";
import { listSafeRemovals } from "./spare-removals.ts";
import { StackWait } from "./stack-wait.ts";
import type { Step } from "./steps.ts";
import { describeChange, isConflict, toSteps, type WriteOptions } from "./write-changes.ts";

/** Number of consecutive plans without progress after which a deployment gives up. */
const stallsMax = 5;
/** Delay after the first stall. Docker's managers release a port shortly after its service is updated. */
const stallPauseMs = 100;

export async function applyPlan(
  given: CommandContext,
  prepared: Prepared,
  options: WriteOptions,
  { message, specs }: Pick<Change, "message" | "specs">,
): Promise<void> {
  const context = asReviewed(
    limitRights(given, prepared.project?.authority),
    prepared.acceptedCodes,
  );
  const change = {
    stack: prepared.plan.stack,
    cause: "deploy",
    intent: identifyFiles(prepared),
    startedMs: context.nowMs,
    hasWayBack: ofStack(prepared.input.present.services, prepared.plan.stack).length > 0,
    pending: listNames(prepared.changes.services, prepared.plan),
    message,
    specs,
    isDetached: options.isDetached,
    only: listOnly(prepared),
    ...storeWithDeployment(given, prepared.plan.stack, prepared.project),
  };
  await withRevision(context, change, async (lease, present) => {
    await prepared.recordHome?.();
    return await new Deployment(context, prepared, options, lease).run(present);
  });
}

/** Names the services of a deployment that leaves the others alone. */
export function listOnly({ input, plan }: Prepared): readonly string[] | undefined {
  return input.stack.isPartial ? plan.services.map(({ wanted }) => wanted.name) : undefined;
}

/** Equal for deployments of identical files and images. Two builds of one file can differ. */
function identifyFiles({ input: { stack, data, present, prunes }, plan }: Prepared): unknown {
  const specs = [...stack.services, ...stack.networks].map(({ spec }) => spec);
  const contents = data.map((wanted) => [wanted.spec, digestOf(wanted, present.clusterId)]);
  const images = plan.services.flatMap((step) => listImages(toPlannedSpec(step).task)).sort();
  return [specs, stack.volumes, contents, prunes, images];
}

/** Names the services that the changes write, and those that the plan removes. */
function listNames(changes: readonly ServiceChange[], { removals }: StackPlan): readonly string[] {
  const pruned = removals.filter(({ kind }) => kind === "service");
  return [...changes.map(({ wanted }) => wanted), ...pruned].map(({ name }) => name);
}

/** `--timeout` applies to the whole deployment rather than to each wait. */
function withOneDeadline(context: CommandContext): CommandContext {
  if (context.timeoutMs === undefined) return context;
  const deadlineMs = context.now() + context.timeoutMs;
  return {
    ...context,
    get timeoutMs(): number {
      return Math.max(1, deadlineMs - context.now());
    },
  };
}

type Extent = "whole" | "partial" | "staged";

interface Ordering {
  /** By default, all services in the order of the plan. */
  readonly names?: readonly string[];
  readonly isAwaited: (dependency: string, condition: DependencyCondition) => boolean;
}

class Deployment {
  readonly #context: CommandContext;
  readonly #options: WriteOptions;
  readonly #lease: DeploymentLease;
  readonly #wait: StackWait;
  readonly #expected: ExpectedSpecs;
  /** Each service is written once. If it differs again, it was rolled back or changed by another client. */
  readonly #written = new Set<string>();
  /** Dependencies that have already been waited for. */
  readonly #awaited = new Set<string>();
  #prepared: Prepared;
  /** The snapshot of the current plan, if it was taken after the last write. */
  #latest: StackSnapshot | undefined;
  /** The services that go before the hooks have passed. Empty after that. */
  #early: ReadonlyMap<string, EarlyRole> = new Map();

  constructor(
    given: CommandContext,
    prepared: Prepared,
    options: WriteOptions,
    lease: DeploymentLease,
  ) {
    const context = withOneDeadline(given);
    this.#context = context;
    this.#options = options;
    this.#prepared = prepared;
    this.#lease = lease;
    const { stack } = prepared.plan;
    const hasWayBack = ofStack(prepared.input.present.services, stack).length > 0;
    this.#wait = new StackWait(context, options.isQuiet, given.timeoutMs, {
      stack: hasWayBack ? stack : undefined,
      isAdoption: options.takeOver !== undefined,
      listPending: () => this.#listPending(),
    });
    this.#expected = new ExpectedSpecs(prepared.input);
  }

  /**
   * `present` was read after the lease was taken. Until then, an earlier deployment could still write. Returns the
   * resulting state, if it has been read.
   */
  async run(present: Present): Promise<StackSnapshot | undefined> {
    // The writes count as reviewed, and a replica may have got data since the review, so even the same plan is checked again.
    await this.#planWith(present);
    const { changes, input, plan } = this.#prepared;
    this.#early = findEarlyRoles(plan.services, changes.services, input.present);
    await this.#converge();
    if (!this.#options.isDetached) {
      const names = new Set(plan.services.map(({ wanted }) => wanted.name));
      await this.#await(names, () => false);
      await this.#planAgain();
    }
    await this.#finish();
    return this.#latest;
  }

  /** Applies changes until a fresh plan is empty. */
  async #converge(): Promise<void> {
    const retries = new RetryBudget(this.#context);
    let [fewest, stalls] = [Infinity, 0];
    for (let left = this.#pending(); count(left) + this.#early.size > 0; left = this.#pending()) {
      stalls = count(left) < fewest ? 0 : stalls + 1;
      fewest = Math.min(fewest, count(left));
      if (stalls > stallsMax) throw this.#changedByOthers(left);
      try {
        await this.#checkUnchanged(left);
        await this.#reportPending();
        await this.#writeStage(left);
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        if (!isConflict(error)) {
          // After a leader change, the next plan shows whether the request took effect.
          await retries.backOff(error);
          stalls -= 1;
        } else if (stalls < stallsMax) {
          await this.#context.pause(stallPauseMs * stalls, this.#context.signal);
        } else throw error;
      }
      await this.#planAgain();
    }
    await this.#reportPending();
  }

  /** An earlier attempt may have staged a service whose hook is still running, and which no plan lists yet. */
  async #reportPending(): Promise<void> {
    const hooks = [...this.#early].flatMap(([name, role]) =>
      role === "hook" && !this.#written.has(name) ? [name] : [],
    );
    if (await this.#lease.setPending([...this.#listPending(), ...hooks])) this.#latest = undefined;
  }

  #listPending(): readonly string[] {
    return listNames(this.#pending().services, this.#prepared.plan);
  }

  async #checkUnchanged({ services }: Changes): Promise<void> {
    const { input, plan } = this.#prepared;
    const name = await this.#expected.findOverwritten(
      this.#context.client,
      services,
      this.#early,
      input.present,
    );
    if (name === undefined) return;
    await this.#lease.check();
    throw new CliError("conflict", {
      what: `the deployment of stack ${plan.stack} stopped partway`,
      why: `service ${name} was changed by another client during the deployment`,
      remedy: `run 'swarmctl stack diff ${plan.stack}', add the change to the files if you want to keep it, and deploy again`,
    });
  }

  #pending(): Changes {
    const { changes } = this.#prepared;
    const services = changes.services.filter(({ wanted }) => !this.#written.has(wanted.name));
    return { ...changes, services };
  }

  /** Writes one stage at a time. Later stages need the IDs of earlier ones, which the next plan provides. */
  async #writeStage(left: Changes): Promise<void> {
    if (await this.#tryCreateTogether(left)) return;
    const { objects, volumes, services } = left;
    const stage = objects.length > 0 ? objects : volumes;
    for (const changes of Map.groupBy(stage, ({ kind, name }) => `${kind} ${name}`).values())
      await this.#writeObject(changes);
    if (stage.length > 0) return;
    await this.#options.takeOver?.();
    if (this.#early.size > 0) return await this.#runHooks(services);
    if (this.#options.takeOver !== undefined) return await this.#writeServices(services);
    await this.#writeInOrder(services, (changes) => this.#writeServices(changes), {
      isAwaited: (_, condition) => this.#isAwaited(condition),
    });
  }

  /** Managers hold tasks back until their dependencies have started. */
  #isAwaited(condition: DependencyCondition): boolean {
    return !this.#options.isDetached && condition !== "started";
  }

  /** Returns false, with nothing changed, unless the next changes are several creations that fit in one transaction. */
  async #tryCreateTogether(left: Changes): Promise<boolean> {
    // A takeover and hooks have their own order of services.
    const isOrdinary = this.#options.takeOver === undefined && this.#early.size === 0;
    const wanted = isOrdinary ? this.#prepared.plan.services.map((step) => step.wanted) : [];
    const { objects, services } = findJointCreations(left, wanted, ({ dependencies }) =>
      dependencies.values().some(({ condition }) => this.#isAwaited(condition)),
    );
    const steps = [...objects, ...this.#toSteps(services, () => "whole")];
    return steps.length > 1 && (await this.#lease.tryApply(steps));
  }

  /**
   * Invariant: until every hook has passed, only the services that a hook needs run a new version, and no service loses
   * a port, route or address. A service whose own hook passes earlier is staged, and is written again with the rest.
   */
  async #runHooks(services: readonly ServiceChange[]): Promise<void> {
    const early = this.#early;
    const { input, plan } = this.#prepared;
    const hooks = new Set([...early].flatMap(([name, role]) => (role === "start" ? [] : [name])));
    const first = listEarlyChanges(services, early, input.present);
    const isMoreToCome =
      hooks.size > 1 ||
      services.some((change) => !first.includes(change)) ||
      plan.removals.some(({ isOldVersion }) => isOldVersion !== true);
    const waits = isMoreToCome || !this.#options.isDetached;
    if (waits && this.#options.isDetached && !this.#options.isQuiet)
      this.#context.report({
        kind: "progress",
        text: "Waiting for the pre-deploy hooks before the other services change",
      });
    const starting = first.flatMap(({ wanted }) => (hooks.has(wanted.name) ? [] : [wanted.name]));
    const updated = input.initial.services.map(nameOf).filter((name) => starting.includes(name));
    if (updated.length > 0 && !this.#options.isQuiet)
      this.#context.report({
        kind: "progress",
        text: `Updating before the hooks, which depend on them: ${updated.join(", ")}`,
      });
    const changed = new Set([
      ...first.map(({ wanted }) => wanted.name),
      ...this.#written,
      ...hooks,
    ]);
    const write = (changes: readonly ServiceChange[]): Promise<void> =>
      this.#writeServices(changes, (change) => {
        if (isMoreToCome && early.get(change.wanted.name) === "hook") return "staged";
        return services.includes(change) ? "whole" : "partial";
      });
    await this.#writeInOrder(first, write, {
      names: [...early.keys()],
      isAwaited: (name, condition) =>
        waits && early.has(name) && (condition !== "started" || changed.has(name)),
    });
    if (waits) await this.#await(hooks, () => false);
    this.#early = new Map();
  }

  /** Writes each group's changes once its dependencies are ready. */
  async #writeInOrder(
    services: readonly ServiceChange[],
    write: (changes: readonly ServiceChange[]) => Promise<void>,
    { isAwaited, names }: Ordering,
  ): Promise<void> {
    const due = new Set<string>();
    const isOptional = new Map<string, boolean>();
    const all = new Map(this.#prepared.plan.services.map(({ wanted }) => [wanted.name, wanted]));
    const ordered = (names ?? [...all.keys()]).flatMap((name) => all.get(name) ?? []);
    let later = services;
    let announcement: Promise<void> | undefined;
    for (const group of groupServices(ordered, services)) {
      for (const [name, { condition, isRequired }] of group.flatMap(({ dependencies }) => [
        ...dependencies,
      ])) {
        if (!isAwaited(name, condition)) continue;
        if (group.some((member) => member.name === name)) {
          const why = "they hand over a port, a route or data";
          this.#context.report({
            kind: "note",
            text: `${name} is deployed together with a service that depends on it, because ${why}`,
          });
          continue;
        }
        const wasOptional = isOptional.get(name);
        if (!this.#awaited.has(name) || (isRequired && wasOptional === true)) due.add(name);
        // A failed hook stops the release, even if its service is optional.
        const isOptionalNow = !isRequired && (this.#early.get(name) ?? "start") === "start";
        isOptional.set(name, wasOptional !== false && isOptionalNow);
      }
      const changes = services.filter(({ wanted }) => group.includes(wanted));
      if (changes.length === 0) continue;
      if (!due.isDisjointFrom(this.#written))
        announcement ??= announceChanges(this.#context.client, this.#prepared.plan.stack, later);
      await Promise.all([announcement, this.#await(due, (name) => isOptional.get(name) === true)]);
      due.clear();
      await write(changes);
      later = later.filter((change) => !changes.includes(change));
    }
  }

  async #writeObject(changes: readonly ObjectChange[]): Promise<void> {
    try {
      await this.#lease.apply(changes);
    } catch (error) {
      // Without a dry run, this rejection is the only way to learn that a secret's data differs.
      const secretId = changes[0]?.request.updateSecret?.secretId;
      const isOther = error instanceof RpcError && error.status === "INVALID_ARGUMENT";
      if (secretId === undefined || !isOther) throw error;
      const { input } = this.#prepared;
      const comparisons = new Map(input.comparisons).set(secretId, "other");
      this.#prepared = { ...this.#prepared, input: { ...input, comparisons } };
    }
  }

  /** Makes the changes in one transaction. A service whose change is not whole is written again later. */
  async #writeServices(
    changes: readonly ServiceChange[],
    extentOf: (change: ServiceChange) => Extent = () => "whole",
  ): Promise<void> {
    const steps = this.#toSteps(changes, extentOf);
    const removedIds = steps.flatMap(({ request }) => request.removeService?.serviceId ?? []);
    const { client } = this.#context;
    const leavingIds = this.#options.isDetached ? [] : await withRuns(client, removedIds);
    await this.#lease.apply(steps);
    await awaitGone(this.#context, leavingIds);
  }

  #toSteps(
    changes: readonly ServiceChange[],
    extentOf: (change: ServiceChange) => Extent,
  ): readonly Step[] {
    const { isDetached, isQuiet } = this.#options;
    return changes.flatMap((change): readonly Step[] => {
      if (change.kind === "remove" && change.isRepeated) return [];
      const own = toSteps(change, extentOf(change) === "staged");
      const isFinal = extentOf(change) === "whole" && change.kind !== "release";
      const isShownLive =
        !isDetached && isOnOneTerminal(this.#context) && ["create", "update"].includes(change.kind);
      const onApplied = (service: Service | undefined): void => {
        if (!isQuiet && !isShownLive) reportActivity(this.#context, describeChange(change));
        if (service === undefined || change.kind === "remove") return;
        this.#expected.addWritten(service);
        // If the service's own update is in a later transaction, it hits a version conflict and is planned again.
        if (change.kind === "release") return;
        if (isFinal) this.#written.add(nameOf(service));
        this.#awaited.delete(nameOf(service));
        this.#wait.addWritten(service);
      };
      return own.map((step) => (step === own.at(-1) ? { ...step, isFinal, onApplied } : step));
    });
  }

  async #await(names: ReadonlySet<string>, isTolerated: (name: string) => boolean): Promise<void> {
    if (names.size === 0) return;
    const { plan, input } = this.#prepared;
    const tasks = Map.groupBy(input.present.tasks, ({ serviceId }) => serviceId);
    for (const step of plan.services) {
      if (step.kind !== "keep" || !names.has(step.wanted.name)) continue;
      this.#wait.addUnchanged(step.service, tasks.get(step.service.id) ?? []);
    }
    try {
      await this.#wait.until(names, isTolerated);
    } catch (error) {
      await this.#lease.checkAfter(error);
      throw error;
    }
    for (const name of names) this.#awaited.add(name);
  }

  async #planAgain(): Promise<void> {
    this.#latest = await loadSnapshot(this.#context, this.#prepared.plan.stack);
    await this.#planWith(this.#latest.present);
  }

  async #planWith(present: Present): Promise<void> {
    const { input, compose } = this.#prepared;
    // Warnings were shown with the first plan.
    const quiet = { ...this.#context, report: () => undefined };
    try {
      this.#prepared = await planAndCheck(
        quiet,
        compose,
        { ...input, present },
        { isLenient: true },
      );
      // Services that were new together in the first plan can now look like a writer that joins another.
      const losses =
        this.#prepared.risks?.filter(({ risk = "" }) => /^(?:drop|revert|clear):/.test(risk)) ?? [];
      await confirmRisks({ ...quiet, confirm: undefined }, losses, "the stack has changed");
    } catch (error) {
      if (!(error instanceof CliError) || error.kind !== "failed") throw error;
      await this.#lease.check();
      const what = `the deployment stopped partway: ${error.parts.what}`;
      throw new CliError("conflict", { ...error.parts, what }, { cause: error });
    }
  }

  /** Removals come last, so that a failed deployment removes as little as possible. */
  async #finish(): Promise<void> {
    const { changes } = this.#prepared;
    if (count(changes) > 0) {
      await this.#lease.check();
      throw this.#changedByOthers(changes);
    }
    const { isQuiet, isDetached } = this.#options;
    const removals = listSafeRemovals(this.#context, this.#prepared, isDetached);
    if (removals.length > 0) this.#latest = undefined;
    await removeParts(this.#context, removals, {
      isQuiet,
      waits: !isDetached,
      leases: [this.#lease],
    });
  }

  #changedByOthers({ objects, volumes, services }: Changes): CliError {
    const { stack } = this.#prepared.plan;
    const [object] = [...objects, ...volumes];
    const name = object ? `${object.kind} ${object.name}` : services[0]?.wanted.name;
    return new CliError("conflict", {
      what: `stack ${stack} does not match its Compose files`,
      why: `${name ?? "it"} was rolled back or changed by another client during the deployment`,
      remedy: `run 'swarmctl stack diff ${stack}' to see the difference, and deploy again to apply it`,
    });
  }
}

function count({ objects, volumes, services }: Changes): number {
  return objects.length + volumes.length + services.length;
}
