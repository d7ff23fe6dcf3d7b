// Checks that a version's hook runs at most once and before any of its tasks, and that an unpromoted version reaches
// no more instances than the service allows. Each simulated version has its own image. The check does not read holds.
import type { Service, Task } from "../../../packages/proto/gen/types.ts";
import { isHostFailure } from "../../../packages/spec/src/fitness/index.ts";
import { readPolicy } from "../../../packages/spec/src/policies/index.ts";
import {
  canaryPolicy,
  findHoldReason,
  ownerIdOf,
  preDeployPolicy,
  promoteAfterPolicy,
} from "../../../packages/spec/src/releases/index.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

/** One deployment of an image. */
interface Version {
  service: Service;
  readonly instances: Set<string>;
  /** Excludes the tasks that a faulty host failed before their container had started. */
  readonly hookTaskIds: Set<string>;
  readonly startedHookTaskIds: Set<string>;
  readonly isRollback: boolean;
  hasPassedHook: boolean;
  /** Whether it may go to any instance. */
  isReleased: boolean;
}

export class ReleaseCheck {
  /** The current version of each service that has canaries. */
  readonly #versions = new Map<string, Version>();
  /** By the ID of a hook's job. */
  readonly #hooks = new Map<string, Version>();
  /** The images that the operator has tried to promote. The request may have been lost. */
  readonly #promoted = new Set<string>();
  /** The IDs of the tasks that are meant to run, by service. */
  readonly #wanted = new Map<string, Set<string>>();

  sawPromotion(service: Service): void {
    this.#promoted.add(keyOf(service));
  }

  /** Called when a container starts. */
  sawStart({ id, serviceId }: Task): void {
    const started = this.#hooks.get(serviceId)?.startedHookTaskIds.add(id);
    if (started !== undefined && started.size > 1)
      throw new Violation("one hook", `task ${id} starts a hook that has already run`);
  }

  take({ events }: Commit): void {
    for (const event of events) {
      if (event.table === "service" && event.kind !== "remove") this.#sawService(event.object);
      else if (event.table === "task") this.#sawTask(event.object, event.kind);
    }
  }

  #sawService(service: Service): void {
    const owner = this.#versions.get(ownerIdOf(service.spec) ?? "");
    if (owner !== undefined && !this.#hooks.has(service.id)) this.#hooks.set(service.id, owner);
    if (readPolicy(canaryPolicy, service.spec).amount === 0) return;
    const known = this.#versions.get(service.id);
    if (known === undefined || keyOf(known.service) !== keyOf(service)) {
      const isRollback =
        service.updateStatus?.state === "ROLLBACK_STARTED" ||
        imageOf(service.spec) === imageOf(service.previousSpec);
      const hasPassedHook = isRollback || readPolicy(preDeployPolicy, service.spec) === "";
      const isReleased = isRollback || service.previousSpec === undefined;
      this.#versions.set(service.id, {
        service,
        instances: new Set(),
        hookTaskIds: new Set(),
        startedHookTaskIds: new Set(),
        isRollback,
        hasPassedHook,
        isReleased,
      });
      return;
    }
    const hasTimer = Number.isFinite(readPolicy(promoteAfterPolicy, service.spec));
    const isReleasedNow = service.updateStatus?.message === "update in progress";
    // A service without tasks has nothing to try a canary on.
    const isEmpty =
      (this.#wanted.get(service.id)?.size ?? 0) === 0 ||
      service.spec.replicated?.replicas === 0 ||
      (service.spec.global !== undefined && known.instances.size === 0);
    known.isReleased ||=
      isReleasedNow && (isEmpty || (hasTimer && findHoldReason(known.service) === "promotion"));
    known.service = service;
  }

  #sawTask(task: Task, kind: string): void {
    const { desiredState, id, serviceId, status } = task;
    const hook = this.#hooks.get(serviceId);
    if (hook !== undefined) {
      hook.hasPassedHook ||= status.state === "COMPLETE";
      if (kind === "create") hook.hookTaskIds.add(id);
      if (isHostFailure(status) && !hook.startedHookTaskIds.has(id)) hook.hookTaskIds.delete(id);
      if (hook.hookTaskIds.size > 1)
        throw new Violation("one hook", `task ${id} repeats the hook of ${keyOf(hook.service)}`);
    }
    const version = this.#versions.get(serviceId);
    if (version === undefined) return;
    const wanted = this.#wanted.get(serviceId) ?? new Set();
    this.#wanted.set(serviceId, wanted);
    if (kind !== "remove" && ["READY", "RUNNING"].includes(desiredState)) wanted.add(id);
    else wanted.delete(id);
    if (kind === "create" && imageOf({ task: task.spec }) === imageOf(version.service.spec))
      this.#expectAllowed(task, version);
  }

  #expectAllowed(
    { id, nodeId, slot }: Task,
    { hasPassedHook, instances, isReleased, isRollback, service }: Version,
  ): void {
    const what = `task ${id} has ${keyOf(service)}`;
    // Scaling turns a rollback into an update to the stable version, which is also what a pause gives new instances.
    const isStable = isRollback && imageOf(service.previousSpec) === imageOf(service.spec);
    if (
      findHoldReason(service) === "paused" &&
      !isStable &&
      !instances.has(`${slot || nodeId}`) &&
      instances.size >= limitOf(service)
    ) {
      throw new Violation("held update", `${what}, whose update is paused`);
    }
    instances.add(`${slot || nodeId}`);
    if (this.#promoted.has(keyOf(service))) return;
    if (!hasPassedHook) throw new Violation("hook first", `${what}, whose hook has not succeeded`);
    if (isReleased || instances.size <= limitOf(service)) return;
    throw new Violation("held update", `${what}, which now has ${instances.size} canaries`);
  }
}

function limitOf({ spec }: Service): number {
  return readPolicy(canaryPolicy, spec).amount;
}

function imageOf(spec: Pick<Service["spec"], "task"> | undefined): string | undefined {
  return spec?.task.container?.image;
}

function keyOf({ spec }: Service): string {
  return `${imageOf(spec)} of ${spec.annotations.name}`;
}
