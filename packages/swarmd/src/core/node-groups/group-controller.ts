// Moves one group's machines through their phases. Reads nodes, tasks and the volume index. Writes the group's records
// and join tokens, and drains and removes its nodes. A user's change to a node takes precedence.

import { hostFaultsOf, isEngineFault, judgeFitness } from "@swarmkit/spec/fitness";
import { nodeMarkers, readLabel } from "@swarmkit/spec/labels";
import { drainRecords } from "@swarmkit/spec/local-data";
import { drainDeadlinePolicy, readPolicy } from "@swarmkit/spec/policies";
import type { Millis } from "../lib/time.ts";
import { type GroupRecord, groupRecords, machineRecords } from "../records/node-groups.ts";
import { changeRecord, findRecord, removeRecord } from "../records/records.ts";
import type { JobWorld } from "../store/job-planner.ts";
import type { ReadView } from "../store/types.ts";
import {
  Census,
  isDown,
  isInMaintenance,
  isManager,
  isReady,
  isSilent,
  isUseless,
  type Machine,
  type Member,
} from "./census.ts";
import { isVacant, judgeReplacements, listLiveTasks } from "./drain-progress.ts";
import { explainJoin, findError, findWarning, listUnmanaged } from "./group-problems.ts";
import { GroupScaler, listShrinkable } from "./group-scaler.ts";
import type { GroupJob, GroupResult, ReportJob } from "./jobs.ts";
import { findHostData, Protection } from "./protection.ts";
import { callsMax, ProviderCalls } from "./provider-calls.ts";
import { Stopwatch } from "./stopwatch.ts";
import {
  addMachine,
  admitMachine,
  drainMachine,
  type GroupOptions,
  markToKeep,
  releaseMachine,
  retireMachine,
  setPhase,
} from "./transitions.ts";
import { VolumeReports } from "./volume-reports.ts";

const backOffMsMin: Millis = 10_000;
const backOffMsMax: Millis = 10 * 60_000;
/** For how long a deleted machine is deleted again if the provider lists it. */
const tombstoneMs: Millis = 3_600_000;
/** The provider of a removed group may have been uninstalled. */
const unverifiedTombstoneMs: Millis = 24 * 3_600_000;
/** An optional drain is canceled before its deadline stops the remaining tasks. */
const drainDeadlineShare = 0.9;
const stuckMs: Millis = 15 * 60_000;

interface Pass extends JobWorld {
  readonly census: Census;
}

export class GroupController {
  readonly #options: GroupOptions;
  readonly #provider = new ProviderCalls();
  readonly #reports = new VolumeReports();
  readonly #scaler = new GroupScaler();
  readonly #watch = new Stopwatch();
  #revision = 0;
  #backOffMs: Millis = 0;
  #createAt: Millis = 0;

  constructor(options: GroupOptions) {
    this.#options = options;
  }

  /** `mayPlan` says whether the group may start a dry run. */
  step(group: GroupRecord, world: JobWorld, mayPlan: boolean): readonly GroupJob[] {
    // Each stage sees what the one before it has written.
    const next = (): Pass => toPass(group, world);
    this.#watch.beginPass(world.now);
    if (group.revision !== this.#revision) {
      this.#revision = group.revision;
      this.#createAt = 0;
      this.#scaler.resume();
      this.#provider.refresh();
    }
    bindNodes(next());
    this.#followNodes(next());
    const { growBy, spareNodeId } = this.#scaler.takeAdvice();
    const isStopped =
      group.state === "paused" || next().census.findOutage((node) => !isReady(node));
    const lost = isStopped ? [] : this.#findLost(next());
    const jobs: GroupJob[] = [...this.#requestReports(next(), lost)];
    if (!isStopped && this.#provider.listing?.names !== undefined) {
      this.#removeLost(next(), lost);
      this.#finishDrains(next());
      this.#shrink(next(), spareNodeId);
      this.#grow(next(), growBy);
      if (mayPlan) jobs.push(...this.#scaler.plan(next().census, world.now));
    }
    this.#updateStatus(next());
    return [...jobs, ...this.#provider.plan(group, world)];
  }

  finished(job: GroupJob, result: GroupResult, world: JobWorld): void {
    if (job.kind === "report") this.#reports.finished(job, result, world);
    else if (job.kind === "grow" || job.kind === "shrink")
      this.#scaler.finished(job, result, world.now);
    else this.#provider.finished(job, result, world);
    if (job.kind !== "create" || result.error === undefined) return;
    bindNodes(toPass(job.group, world));
    const pass = toPass(job.group, world);
    const machine = pass.census.inPhase("joining").find(({ name }) => name === job.name);
    // A provider can report a failure for a machine that has joined.
    if (machine?.nodeId !== "") return;
    this.#backOff(pass, `${result.error}; fix the provider, which the group keeps retrying`);
    this.#retire(pass, machine);
  }

  #followNodes(pass: Pass): void {
    const { census, store } = pass;
    for (const machine of census.inPhase("joining", "member", "draining", "kept")) {
      const { node, nodeId, phase } = machine;
      const hostData = node && findHostData(store, nodeId);
      if (hostData) store.update((tx) => markToKeep(tx, nodeId, hostData));
      if (node === undefined) {
        if (nodeId === "") continue;
        // A user has removed the node, so the swarm no longer knows what is on the machine.
        store.update((tx) => releaseMachine(tx, machine));
        this.#provider.refresh();
      } else if (isManager(node)) store.update((tx) => setPhase(tx, machine, "kept"));
      else if (phase === "joining" && node.description && !judgeFitness(node).isDisabled) {
        store.update((tx) => admitMachine(tx, { ...machine, node }));
        this.#backOffMs = 0;
      } else if (
        phase === "kept"
          ? isReady(node)
          : phase === "draining" && this.#isDrainCanceled(pass, { ...machine, node })
      )
        store.update((tx) => setPhase(tx, machine, "member"));
    }
  }

  #isDrainCanceled({ census, now, store }: Pass, machine: Member): boolean {
    const { name, node } = machine;
    if (node.spec.availability !== "DRAIN" || new Protection(store).explain(machine)) return true;
    if (!isOptionalDrain(census, machine)) return false;
    const limitMs = drainDeadlineShare * readPolicy(drainDeadlinePolicy, node.spec);
    const hasFailed =
      this.#watch.hasHeld(`optional ${name}`, limitMs) ||
      // An earlier leader may have begun the drain.
      now - (findRecord(store, drainRecords, node.id)?.startedAt ?? now) > limitMs ||
      judgeReplacements(store, node) === "failed";
    if (hasFailed) this.#scaler.drainFailed(now);
    return hasFailed;
  }

  #requestReports({ census, now, store }: Pass, lost: readonly string[]): readonly ReportJob[] {
    const due = census
      .withNodes("member", "draining", "kept")
      .filter(({ node }) => isReady(node))
      .filter((it) => it.isInDoubt || (it.phase === "draining" && isDrained(census, it)));
    for (const { isInDoubt, name } of due)
      if (isInDoubt && this.#reports.take(name))
        store.update((tx) => changeRecord(tx, machineRecords, name, { isInDoubt: false }));
    const unfit = census
      .withNodes("member", "draining", "kept")
      .filter((it) => lost.includes(it.name) && owesReport(store, it));
    return this.#reports.plan(census.group, [...due, ...unfit], now);
  }

  /** Returns the names of the machines that have failed to join, or have been down or useless for too long. A removal does not wait. */
  #findLost({ census, store }: Pass): readonly string[] {
    const { joinTimeoutMs, replaceAfterMs } = census.group;
    const isLost = (machine: Machine): boolean => {
      const { name, node, phase } = machine;
      if (census.group.state === "removing" && phase !== "joining" && isSilent(node)) return true;
      if (phase !== "joining")
        return (
          (isDown(node) || isUseless(store, node)) &&
          !isInMaintenance(machine) &&
          this.#watch.hasHeld(`down ${name}`, replaceAfterMs)
        );
      // An earlier leader may have failed before it called the provider.
      const isAbsent = !node && !this.#provider.isBusy(name) && !this.#provider.isListed(name);
      return (
        this.#watch.hasHeld(`joining ${name}`, joinTimeoutMs) ||
        (isAbsent && this.#watch.hasHeld(`absent ${name}`, replaceAfterMs))
      );
    };
    return census.machines.filter(isLost).map(({ name }) => name);
  }

  /** Replaces one node at a time, which limits the damage if the nodes are not really dead. */
  #removeLost(pass: Pass, names: readonly string[]): void {
    const { census, store } = pass;
    let isReplacing = census.inPhase("joining", "deleting").length > 0;
    for (const machine of census.machines.filter(({ name }) => names.includes(name))) {
      const isJoining = machine.phase === "joining";
      if (isJoining)
        this.#backOff(pass, explainJoin(store, machine, this.#provider.isListed(machine.name)));
      else if (isReplacing && census.group.state !== "removing") continue;
      const isKnown = isJoining || !owesReport(store, machine) || this.#reports.take(machine.name);
      if (!isKnown && !this.#reports.hasFailed(machine.name)) continue;
      if (isKnown && this.#retire(pass, machine)) isReplacing = true;
      else if (!isJoining) store.update((tx) => setPhase(tx, machine, "kept"));
      else if (!this.#provider.isListed(machine.name))
        store.update((tx) => releaseMachine(tx, machine));
    }
  }

  #finishDrains(pass: Pass): void {
    for (const machine of pass.census.inPhase("draining"))
      if (this.#reports.take(machine.name)) this.#retire(pass, machine);
  }

  /** Drains all surplus nodes at once, so that no task moves twice. */
  #shrink(pass: Pass, spareNodeId: string | undefined): void {
    const { census, store } = pass;
    const surplus = census.size - census.group.max;
    if (surplus <= 0 && (spareNodeId === undefined || census.size <= census.min)) return;
    const protection = new Protection(store);
    const cost = (machine: Machine): number => {
      if (machine.phase === "joining") return -3;
      if (isInMaintenance(machine)) return -2;
      return isDown(machine.node) ? -1 : listLiveTasks(store, machine.nodeId).length;
    };
    const chosen = (
      surplus > 0
        ? census.inPhase("joining", "member")
        : listShrinkable(census).filter(({ nodeId }) => nodeId === spareNodeId)
    )
      .filter((machine) => protection.explain(machine) === undefined)
      .sort((left, right) => cost(left) - cost(right))
      .slice(0, Math.max(surplus, 1));
    for (const machine of chosen) {
      const { node, phase } = machine;
      if (node === undefined || phase === "joining") this.#retire(pass, machine);
      else store.update((tx) => drainMachine(tx, { ...machine, node }));
    }
  }

  #grow(pass: Pass, growBy: number): void {
    const { census, now, store } = pass;
    const { group, min, size } = census;
    const missing = Math.min(Math.max(min - size, growBy), group.max - size);
    if (missing <= 0) return;
    const reused = census
      .inPhase("draining")
      .filter(({ wasActive }) => wasActive)
      .slice(0, missing);
    for (const machine of reused) store.update((tx) => setPhase(tx, machine, "member"));
    const count = Math.min(
      missing - reused.length,
      group.max - size - census.inPhase("draining", "deleting").length,
      (group.failure === "" ? callsMax : 1) - census.inPhase("joining").length,
    );
    for (let added = 0; added < count && now >= this.#createAt; added += 1) {
      let failure: string | undefined;
      store.update((tx) => {
        const machine = addMachine(tx, group, this.#options);
        if (machine.ok) this.#provider.create(machine.value.name, machine.value.token);
        else failure = machine.message;
      });
      if (failure !== undefined) this.#backOff(pass, failure);
    }
  }

  /** The only way to a deletion. Returns false if the machine is protected. */
  #retire({ now, store }: Pass, machine: Machine): boolean {
    if (new Protection(store).explain(machine) !== undefined) return false;
    store.update((tx) => retireMachine(tx, machine, this.#options, now));
    return true;
  }

  #backOff({ census, now, store }: Pass, failure: string): void {
    store.update((tx) => changeRecord(tx, groupRecords, census.group.id, { failure }));
    // Machines that were created together count as one failure.
    if (now < this.#createAt) return;
    this.#backOffMs = Math.min(Math.max(2 * this.#backOffMs, backOffMsMin), backOffMsMax);
    this.#createAt = now + this.#backOffMs;
  }

  #updateStatus({ census, now, store }: Pass): void {
    const { group, machines } = census;
    const { listing } = this.#provider;
    const deleted = census.inPhase("deleted");
    for (const { name } of deleted)
      if (
        this.#watch.hasHeld(`deleted ${name}`, listing?.names ? tombstoneMs : unverifiedTombstoneMs)
      )
        store.update((tx) => removeRecord(tx, machineRecords, name));
    const stuck = census
      .inPhase("draining", "deleting")
      .filter(({ name, phase }) => this.#watch.hasHeld(`${phase} ${name}`, stuckMs));
    const isContent = census.size >= census.min && census.inPhase("joining").length === 0;
    const isFailureOver =
      isContent && now >= this.#createAt && this.#watch.hasHeld("content", 3 * backOffMsMin);
    if (listing === undefined) return;
    const unmanaged = group.state === "removed" ? [] : listUnmanaged(store, listing.names ?? []);
    const isEmpty = listing.names && machines.length === deleted.length && unmanaged.length === 0;
    const facts = {
      unmanaged,
      stuck,
      providerError: this.#provider.error,
      reportError: this.#reports.error,
    };
    store.update((tx) =>
      changeRecord(tx, groupRecords, group.id, {
        state: group.state === "removing" && isEmpty ? "removed" : group.state,
        failure: isFailureOver ? "" : group.failure,
        observedRevision: group.revision,
        error: findError(census, facts),
        warning: findWarning(census, unmanaged, this.#scaler.isPaused(now)),
      }),
    );
  }
}

function toPass(group: GroupRecord, world: JobWorld): Pass {
  const latest = findRecord(world.store, groupRecords, group.id) ?? group;
  return { ...world, census: new Census(world.store, latest) };
}

/** A machine's token labels its node. Neither the host nor the provider has a say in that. */
function bindNodes({ census, store }: Pass): void {
  const unbound = census.inPhase("joining").filter(({ nodeId }) => nodeId === "");
  for (const { description, id, spec } of unbound.length > 0
    ? store.find("node", { by: "all" })
    : []) {
    const name = readLabel(spec.annotations.labels, nodeMarkers.machine) ?? "";
    if (unbound.some((machine) => machine.name === name))
      store.update((tx) => changeRecord(tx, machineRecords, name, { nodeId: id }));
    // The node may be renamed later.
    else
      for (const machine of unbound.filter((it) => it.name === description?.hostname))
        store.update((tx) => changeRecord(tx, machineRecords, machine.name, { isInDoubt: true }));
  }
}

/** Whether the group's limits would allow it to keep the node. */
function isOptionalDrain({ group, size }: Census, { wasActive }: Member): boolean {
  return wasActive && size < group.max;
}

function isDrained(census: Census, machine: Member): boolean {
  if (!isVacant(census.view, machine.nodeId)) return false;
  return (
    !isOptionalDrain(census, machine) || judgeReplacements(census.view, machine.node) === "running"
  );
}

/** Whether a lost machine could be deleted, and its node can still list its volumes first. */
function owesReport(view: ReadView, machine: Machine): boolean {
  const { node } = machine;
  if (isSilent(node) || hostFaultsOf(node?.description?.engine).some(isEngineFault)) return false;
  return new Protection(view).explain(machine) === undefined;
}
