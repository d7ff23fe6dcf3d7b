// Combines all kinds of node resources. To add a kind, register it here and implement its calls in each host.
import type { Assignment, Task } from "@swarmkit/proto/types";
import { earliest, type Millis } from "../lib/time.ts";
import type { Dependencies, DependencyState, TaskDependencies } from "./dependencies.ts";
import type {
  IsAnyTask,
  NodeResource,
  ResourceCall,
  ResourceKind,
  ResourceOutcome,
} from "./node-resource.ts";
import { Volumes } from "./volumes.ts";

export class NodeResources {
  readonly #volumes: Volumes;
  readonly #kinds: readonly NodeResource[];

  constructor(dependencies: Pick<Dependencies, "secretsOf">) {
    this.#volumes = new Volumes(dependencies);
    this.#kinds = [this.#volumes];
  }

  get isEmpty(): boolean {
    return this.#kinds.every(({ isEmpty }) => isEmpty);
  }

  give(assignment: Assignment): void {
    for (const kind of this.#kinds) kind.give(assignment);
  }

  withdraw(assignment: Assignment): void {
    for (const kind of this.#kinds) kind.withdraw(assignment);
  }

  keepOnly(assignments: readonly Assignment[]): void {
    for (const kind of this.#kinds) kind.keepOnly(assignments);
  }

  /** Returns the state of the first resource that the task is missing, if any. */
  check(task: Task): DependencyState {
    for (const kind of this.#kinds) {
      const state = kind.check(task);
      if (state.type !== "present") return state;
    }
    return { type: "present" };
  }

  /** Returns the locations of the task's resources. */
  of(task: Task): Pick<TaskDependencies, "volumePaths"> {
    return { volumePaths: this.#volumes.pathsOf(task) };
  }

  advance(isAnyTask: IsAnyTask, now: Millis): readonly ResourceCall[] {
    return this.#kinds.flatMap((kind) => kind.advance(isAnyTask, now));
  }

  finished(
    { kind, id }: { readonly kind: ResourceKind; readonly id: string },
    outcome: ResourceOutcome,
    now: Millis,
  ): boolean {
    return this.#kinds.find((other) => other.kind === kind)?.finished(id, outcome, now) ?? false;
  }

  nextDeadline(): Millis | undefined {
    return earliest(this.#kinds.map((kind) => kind.nextDeadline()));
  }
}
