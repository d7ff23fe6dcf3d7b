// Judges a stack's releases by what the nodes run and by the services' public fields. It uses none of the product's logic.
import type { Service, Task, TaskSpec } from "../../../packages/proto/gen/types.ts";
import { present } from "../engine/present.ts";
import type { DeployWorld, Result } from "./deploy-world.ts";
import {
  cronJob,
  globalService,
  listPorts,
  nodeIds,
  type Release,
  type Settings,
} from "./release-model.ts";

export const rules = [
  // No task of a version starts before all hooks of its release have passed, or where its constraint forbids.
  "early-start",
  // Until then, each service keeps its tasks, replica count, virtual IPs and ports.
  "hook-hold",
  // During a canary, the service keeps them too, except for the one task that the canary replaces.
  "canary-hold",
  // A paused version does not spread, and a hook runs only when a command asks for it.
  "accident",
  // After a failed or unfinished release, a rollback restores the last good deployment.
  "rollback",
  // After exit code 0, the tasks are running on nodes that are up.
  "exit-code",
  // A deployment does not fail without a cause.
  "progress",
  // The replicas on a lost node are replaced.
  "failover",
] as const;
export type Rule = (typeof rules)[number];

/** How a service was serving when a release began. */
interface Baseline {
  readonly tasks: readonly Task[];
  readonly replicas: number;
  readonly endpoint: readonly string[];
  /** The version in the spec, or 0 if that version is still waiting for a hook. */
  readonly version: number;
}

/** By service name. */
type Versions = ReadonlyMap<string, number>;

export class ReleaseOracle {
  /** The first violation of each rule. */
  readonly violations = new Map<Rule, string>();
  /** The rules that have had something to check. */
  readonly exercised = new Set<Rule>();
  downNodeId: string | undefined;
  readonly #world: DeployWorld;
  readonly #log: (line: string) => void;
  /** `absent` has the services that had no tasks at the time. */
  readonly #deployments: { release: Release; absent: readonly string[] }[] = [];
  /** The release that the user last asked for. Empty after a rollback. */
  #wanted: Release = new Map();
  /** These sets contain versions, such as `web 2`. */
  readonly #passed = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #started = new Set<string>();
  readonly #requestedHooks = new Set<string>();
  readonly #hookIds = new Set<string>();
  readonly #hookHolds = new Map<string, Baseline>();
  readonly #canaryHolds = new Map<string, Baseline>();
  /** For each paused service, its version and the number of replicas that may have it. */
  readonly #pauses = new Map<string, { version: number; limit: number }>();
  /** Replica counts that were set by hand, such as `web 3`. A rollback may keep them. */
  readonly #scaled = new Set<string>();
  /** The last good deployment, followed by later states that may count as good although no command reported them. */
  #good: Versions[] = [];
  #isAwaitingPromotion = false;

  constructor(world: DeployWorld, log: (line: string) => void) {
    this.#world = world;
    this.#log = log;
  }

  /** Called when a node starts a task. */
  noteStart({ nodeId, spec }: Task): void {
    if (isHook(spec)) return;
    const { key, name, version } = identify(spec);
    this.#started.add(key);
    const what = `${name} starts version ${version} on ${nodeId}`;
    this.#check("early-start", this.#isReleased(name, version), `${what} before the hooks passed`);
    const isExcluded = this.#settingsOf(name, version).avoid === nodeId;
    this.#check("early-start", !isExcluded, `${what}, which its constraint excludes`);
  }

  /** Whether the hook of this version has failed before. */
  hasHookFailed({ spec }: Task): boolean {
    return this.#failed.has(identify(spec).key);
  }

  noteHookExit({ spec }: Task, hasPassed: boolean): void {
    // The holds must have lasted until this moment.
    this.observe();
    (hasPassed ? this.#passed : this.#failed).add(identify(spec).key);
    this.#log(`hook of ${identify(spec).key} ${hasPassed ? "passes" : "fails"}`);
  }

  /** Checks the rules that apply at all times. Called every second, and before every request. */
  observe(): void {
    for (const { id, spec } of this.#world.view.find("service", { by: "all" })) {
      if (!isHook(spec.task) || this.#hookIds.has(id)) continue;
      this.#hookIds.add(id);
      const { key } = identify(spec.task);
      this.#check("accident", this.#requestedHooks.delete(key), `the hook of ${key} runs unasked`);
    }
    for (const [name, before] of this.#hookHolds) {
      const version = this.#versionOf(name);
      const hasMovedOn = version !== before.version && this.#isReleased(name, version);
      if (hasMovedOn || !this.#awaitsHooks(name)) this.#hookHolds.delete(name);
      else this.#checkHold("hook-hold", name, before);
    }
    for (const [name, before] of this.#canaryHolds) this.#checkHold("canary-hold", name, before);
    for (const [name, { limit, version }] of this.#pauses) {
      const count = countReplicas(this.#tasksOf(name, version));
      this.#check("accident", count <= limit, `paused ${name} spreads version ${version}`);
    }
  }

  /** Called between steps. Starts to watch the services that wait for a hook, once nothing else is changing them. */
  watchHolds(): void {
    for (const name of this.#wanted.keys()) {
      if (this.#awaitsHooks(name) && !this.#hookHolds.has(name) && this.#isSteady(name))
        this.#hookHolds.set(name, this.#takeBaseline(name));
    }
  }

  async deploy(release: Release, flags: string, run: () => Promise<Result>): Promise<void> {
    const services = [...release.keys()];
    const paused = services.filter((name) => this.#pauses.has(name));
    if (this.#good.length > 0 && !this.#isUnfinished()) this.#good.push(this.#listVersions());
    const absent = services.filter((name) => this.#tasksOf(name).length === 0);
    this.#deployments.push({ release, absent });
    this.#wanted = release;
    this.watchHolds();
    for (const settings of release.values()) this.#request(settings);
    const { exitCode } = await run();
    this.#isAwaitingPromotion = exitCode === 0 && flags === "";
    if (flags !== "") return;
    if (exitCode === 0) {
      this.#check("exit-code", this.#haveHooksPassed(release), "a hook has not passed");
      for (const settings of release.values()) {
        const isHeld = settings.canary > 0 || paused.includes(settings.name);
        this.#checkRunning("exit-code", settings, isHeld && !this.#isUpdated(settings.name));
      }
      this.#noteSuccess();
    }
    const isBroken = (one: Settings) => this.#failed.has(keyOf(one)) && !this.#hasPassed(one);
    const hasCause = this.downNodeId || paused.length > 0 || [...release.values()].some(isBroken);
    if (!hasCause) this.#check("progress", exitCode === 0, `stack deploy exits with ${exitCode}`);
  }

  async promote(run: () => Promise<boolean>): Promise<void> {
    const held = [...this.#wanted.values()].filter(
      ({ canary, name, version }) =>
        canary > 0 && this.#tasksOf(name, version).length > 0 && this.#isSteady(name),
    );
    const awaited = held.filter(({ name }) => !this.#isUpdated(name) && !this.#pauses.has(name));
    this.#canaryHolds.clear();
    for (const name of this.#listVersions().keys()) this.resume(name);
    if (!(await run())) return;
    for (const settings of awaited) this.#checkRunning("exit-code", settings);
    if (this.#isAwaitingPromotion) this.#noteSuccess();
  }

  /** Called after a successful `service pause`. A replacement that has begun may complete. */
  pause(name: string): void {
    const version = this.#versionOf(name);
    // A paused rollback still gives the restored version to new tasks.
    const isRollback = this.#find(name)?.updateStatus?.state.startsWith("ROLLBACK");
    const isSpreading = this.#tasksOf(name, version).length < this.#tasksOf(name).length;
    const limit = isSpreading && !isRollback ? countReplicas(this.#tasksOf(name, version)) : 99;
    this.#pauses.set(name, { version, limit });
  }

  resume(name: string): void {
    this.#pauses.delete(name);
    if (this.#isReleased(name, this.#versionOf(name))) this.#hookHolds.delete(name);
  }

  /** A new secret or config replaces the tasks of a service, and runs its hook, unless a pause or a hook holds it. */
  rotate(): void {
    for (const [name, version] of this.#listVersions()) {
      if (this.#pauses.has(name) || !this.#isReleased(name, version)) continue;
      this.#requestedHooks.add(keyOf({ name, version }));
      this.#hookHolds.delete(name);
      if (version !== this.#wanted.get(name)?.version) this.#canaryHolds.delete(name);
    }
  }

  /** Scaling applies at once in every stage. */
  async scale(name: string, replicas: number, run: () => Promise<Result>): Promise<void> {
    const holds = [this.#hookHolds, this.#canaryHolds].flatMap((all) => {
      const before = all.get(name);
      return before === undefined ? [] : [{ all, before }];
    });
    for (const { all } of holds) all.delete(name);
    const isScaled = (await run()).writes.length > 0;
    this.#scaled.add(`${name} ${replicas}`);
    for (const { all, before } of holds) {
      const tasks = before.tasks.filter(
        (task) => replicas >= before.replicas || this.#isKept(task),
      );
      all.set(name, isScaled ? { ...before, replicas, tasks } : before);
    }
  }

  async rollback(run: () => Promise<Result>): Promise<void> {
    const mustSucceed = this.mustRollBack();
    for (const all of [this.#hookHolds, this.#canaryHolds]) all.clear();
    const pauses = [...this.#pauses.keys()];
    for (const name of pauses) this.#pauses.set(name, { version: 0, limit: 0 });
    const { exitCode, writes } = await run();
    if (mustSucceed) this.#check("rollback", exitCode === 0, `the exit code is ${exitCode}`);
    if (exitCode !== 0 && writes.length === 0) return;
    const versions = this.#listVersions();
    if (mustSucceed && exitCode === 0) {
      const [found, good] = [describeVersions(versions), this.#good.map(describeVersions)];
      this.#check("rollback", good.includes(found), `it restored ${found} instead of ${good[0]}`);
      for (const [name, version] of versions)
        this.#checkRunning("rollback", this.#settingsOf(name, version));
    }
    for (const name of pauses) if (this.#stateOf(name) !== "PAUSED") this.#pauses.delete(name);
    this.#good = exitCode === 0 ? [versions] : [];
    this.#wanted = new Map();
    this.#isAwaitingPromotion = false;
  }

  /** A service that is bound to a lost node cannot run in any version. */
  mustRollBack(): boolean {
    const isBound = this.downNodeId && this.#deployments.some((it) => it.release.get("db")?.sticky);
    return this.#good.length > 0 && this.#wanted.size > 0 && this.#isUnfinished() && !isBound;
  }

  /** `run` returns when the managers have had time to replace the node's tasks. */
  loseNode(nodeId: string, run: () => void): void {
    const movable = ["web", "worker"].filter((name) => this.#isSteady(name));
    this.downNodeId = nodeId;
    for (const holds of [this.#hookHolds, this.#canaryHolds]) {
      for (const [name, before] of holds)
        holds.set(name, { ...before, tasks: before.tasks.filter((it) => it.nodeId !== nodeId) });
    }
    const isIdle = !this.#hasActiveHook();
    run();
    for (const name of isIdle ? movable : []) {
      const stuck = this.#tasksOf(name).find((task) => !this.#isRunning(task));
      this.#check("failover", !stuck, `${name} is not replaced: ${stuck?.status.err}`);
    }
  }

  #request(settings: Settings): void {
    const { canary, name, replicas, version } = settings;
    this.#requestedHooks.add(keyOf(settings));
    // A deployment may end a pause. The entry remains, because the service may also stay paused.
    if (this.#pauses.has(name)) this.#pauses.set(name, { version: 0, limit: 0 });
    if (this.#stateOf(name) !== "PAUSED") this.#pauses.delete(name);
    const isRepeated = version === this.#versionOf(name);
    // If only the replica count differs, the deployment is a scaling.
    if (isRepeated && replicas !== (this.#find(name)?.spec.replicated?.replicas ?? replicas)) {
      this.#hookHolds.delete(name);
      this.#canaryHolds.delete(name);
    }
    // A newer version replaces the same canary, unless that is tied to a node which the version excludes.
    if (canary === 0 || (name === globalService && !isRepeated)) this.#canaryHolds.delete(name);
    const isAtRest = this.#isSteady(name) && this.#stateOf(name) !== "PAUSED";
    if (canary > 0 && isAtRest && !this.#started.has(keyOf(settings)))
      this.#canaryHolds.set(name, this.#takeBaseline(name));
  }

  #noteSuccess(): void {
    const isComplete = [...this.#wanted.keys()].every((name) => this.#isUpdated(name));
    if (isComplete) this.#good = [this.#listVersions()];
  }

  #checkHold(rule: "hook-hold" | "canary-hold", name: string, before: Baseline): void {
    const isCanary = rule === "canary-hold";
    const stopped = before.tasks.filter((task) => !this.#isKept(task)).length;
    this.#check(rule, stopped <= Number(isCanary), `${stopped} old tasks of ${name} are stopped`);
    const { endpoint, replicas } = this.#takeBaseline(name);
    const hasReplicas = isCanary ? replicas >= before.replicas : replicas === before.replicas;
    if (name !== globalService)
      this.#check(rule, hasReplicas, `${name} has ${replicas} replicas, not ${before.replicas}`);
    const lost = before.endpoint.filter((part) => !endpoint.includes(part));
    const gained = endpoint.filter((part) => !isCanary && !before.endpoint.includes(part));
    this.#check(rule, lost.length === 0, `${name} has lost ${lost}`);
    this.#check(rule, gained.length === 0, `${name} has gained ${gained}`);
  }

  #checkRunning(rule: Rule, settings: Settings, isHeld = false): void {
    const { avoid, name, network, replicas, version } = settings;
    const check = (isRight: boolean, what: string) => this.#check(rule, isRight, `${name} ${what}`);
    check(this.#versionOf(name) === version, `does not have version ${version}`);
    if (name === cronJob) return;
    const tasks = this.#tasksOf(name);
    const stuck = tasks.find((task) => !this.#isRunning(task));
    check(!stuck, `has a task that is ${stuck?.status.state} on ${stuck?.nodeId || "no node"}`);
    if (isHeld) return;
    check(this.#tasksOf(name, version).length === tasks.length, "has tasks of another version");
    const nodes = nodeIds.filter((id) => id !== avoid && id !== this.downNodeId);
    const isComplete = tasks.length === (name === globalService ? nodes.length : replicas);
    const isScaled = this.#scaled.has(`${name} ${tasks.length}`);
    check(isComplete || isScaled, `has ${tasks.length} tasks`);
    const endpoint = this.#takeBaseline(name).endpoint.filter((it) => !it.startsWith("ingress"));
    const found = endpoint.map((part) => part.split(" ")[0]).join();
    check(found === [`shop_${network}`, ...listPorts(settings)].join(), `serves on ${found}`);
  }

  #check(rule: Rule, isRight: boolean, problem: string): void {
    this.exercised.add(rule);
    if (isRight || this.violations.has(rule)) return;
    this.violations.set(rule, problem);
    this.#log(`VIOLATION of ${rule}: ${problem}`);
  }

  /** Whether some deployment has allowed this version to start. */
  #isReleased(name: string, version: number): boolean {
    return this.#deployments.some(({ absent, release }) => {
      const own = release.get(name);
      if (own?.version !== version) return false;
      if (this.#haveHooksPassed(release)) return true;
      const needs = (one?: Settings): boolean =>
        one !== undefined && (one.needs === name || needs(release.get(one.needs)));
      if (![...release.values()].some((one) => one.hook && needs(one))) return false;
      // The other hook could never run if this service had no old version to run meanwhile.
      return !own.hook || (absent.includes(name) && this.#hasPassed(own));
    });
  }

  #hasPassed(settings: Settings): boolean {
    return !settings.hook || this.#passed.has(keyOf(settings));
  }

  #haveHooksPassed(release: Release): boolean {
    return [...release.values()].every((settings) => this.#hasPassed(settings));
  }

  #awaitsHooks(name: string): boolean {
    const wanted = this.#wanted.get(name);
    return wanted !== undefined && !this.#isReleased(name, wanted.version);
  }

  #hasActiveHook(name?: string): boolean {
    const isActive = ({ spec, status }: Task) =>
      isHook(spec) && (!name || identify(spec).name === name) && activeStates.test(status.state);
    return this.#world.view.find("task", { by: "all" }).some(isActive);
  }

  /** Whether the service is serving, and no earlier command is still changing it. */
  #isSteady(name: string): boolean {
    const tasks = this.#tasksOf(name);
    const isProven = (task: Task) =>
      this.#isRunning(task) &&
      this.#world.swarm.now / 1000 - (task.status.timestamp?.seconds ?? 0) >= 3;
    if (tasks.length === 0 || !tasks.every(isProven)) return false;
    if (/UPDATING|STARTED/.test(this.#stateOf(name))) return false;
    return !this.#hasActiveHook(name) || !this.#isReleased(name, this.#versionOf(name));
  }

  /** Whether all tasks have the version, secret and config of the spec, and no update is waiting. */
  #isUpdated(name: string): boolean {
    const describe = ({ container }: TaskSpec) =>
      JSON.stringify([container?.env, container?.secrets, container?.configs]);
    const isCurrent = ({ spec }: Task) =>
      describe(spec) === describe(present(this.#find(name), name).spec.task);
    return this.#stateOf(name) !== "PAUSED" && this.#tasksOf(name).every(isCurrent);
  }

  #isUnfinished(): boolean {
    return [...this.#listVersions()].some(
      ([name, version]) =>
        !this.#isReleased(name, version) ||
        this.#tasksOf(name, version).length < this.#tasksOf(name).length,
    );
  }

  #takeBaseline(name: string): Baseline {
    const { ports = [], virtualIps = [] } = this.#find(name)?.endpoint ?? {};
    const nameOf = (id: string) => this.#world.view.get("network", id)?.spec.annotations.name;
    const endpoint = [
      ...virtualIps.map(({ addr, networkId }) => `${nameOf(networkId)} ${addr}`),
      ...ports.map(({ publishedPort }) => `${publishedPort} (port)`),
    ];
    const tasks = this.#tasksOf(name);
    const version = this.#versionOf(name);
    const released = this.#isReleased(name, version) ? version : 0;
    return { tasks, replicas: countReplicas(tasks), endpoint, version: released };
  }

  #isKept({ id }: Task): boolean {
    return this.#world.view.get("task", id)?.desiredState === "RUNNING";
  }

  #isRunning({ nodeId, status }: Task): boolean {
    return status.state === "RUNNING" && nodeId !== this.downNodeId;
  }

  #find(name: string): Service | undefined {
    return this.#world.view.find("service", { by: "name", name: `shop_${name}` })[0];
  }

  #stateOf(name: string): string {
    return this.#find(name)?.updateStatus?.state ?? "";
  }

  #versionOf(name: string): number {
    const service = this.#find(name);
    return service === undefined ? 0 : identify(service.spec.task).version;
  }

  #listVersions(): Versions {
    const names = [...(this.#deployments.at(-1)?.release.keys() ?? [])];
    return new Map(names.filter((it) => this.#find(it)).map((it) => [it, this.#versionOf(it)]));
  }

  #settingsOf(name: string, version: number): Settings {
    const all = this.#deployments.map(({ release }) => release.get(name));
    return present(
      all.find((settings) => settings?.version === version),
      `${name} ${version}`,
    );
  }

  /** Returns the tasks that are running or are meant to. */
  #tasksOf(name: string, version?: number): readonly Task[] {
    return this.#world.view
      .find("task", { by: "service", serviceId: this.#find(name)?.id ?? "" })
      .filter(({ desiredState }) => desiredState === "READY" || desiredState === "RUNNING")
      .filter(({ spec }) => version === undefined || identify(spec).version === version);
  }
}

const activeStates = /^(NEW|PENDING|ASSIGNED|ACCEPTED|PREPARING|READY|STARTING|RUNNING)$/;

export function isHook({ container }: TaskSpec): boolean {
  return container?.args[0] === "migrate";
}

function identify({ container }: TaskSpec) {
  const { SERVICE: name, VERSION } = Object.fromEntries(
    (container?.env ?? []).map((it) => it.split("=")),
  );
  const version = Number(VERSION);
  return { name, version, key: keyOf({ name, version }) };
}

function keyOf({ name, version }: Pick<Settings, "name" | "version">): string {
  return `${name} ${version}`;
}

function countReplicas(tasks: readonly Task[]): number {
  return new Set(tasks.map(({ nodeId, slot }) => slot || nodeId)).size;
}

function describeVersions(versions: Versions): string {
  return [...versions].map(([name, version]) => keyOf({ name, version })).join(", ");
}
