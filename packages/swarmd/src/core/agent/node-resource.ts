// Node resources are objects other than tasks that a manager assigns to a node and that tasks depend on. Volumes are
// currently the only kind. The host sets them up and tears them down through calls that can be slow and can fail.
import type { Assignment, Task, VolumeAssignment } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";
import type { DependencyState } from "./dependencies.ts";

export type ResourceKind = "volume";

/** A call to the host. Calls are idempotent, so they can be repeated after a crash. */
export interface ResourceCall {
  readonly kind: ResourceKind;
  /** The resource's ID, unique within its kind. */
  readonly id: string;
  readonly call: "publish" | "unpublish";
  readonly volume: VolumeAssignment;
  /** The data of the volume's secrets, keyed by the names that the plugin expects. */
  readonly secrets: ReadonlyMap<string, Uint8Array>;
}

/** The result of a resource call. */
export type ResourceOutcome =
  /** After `publish`, `path` is the volume's mount point on this host. */
  { readonly ok: true; readonly path?: string } | { readonly ok: false; readonly message: string };

/** Returns whether any non-terminal task on this node satisfies the predicate. */
export type IsAnyTask = (isWanted: (task: Task) => boolean) => boolean;

/** Manages all of a node's resources of one kind. Assignments of other kinds are ignored. */
export interface NodeResource {
  readonly kind: ResourceKind;
  /** True if no resource is held or being set up. */
  readonly isEmpty: boolean;
  /** Marks the resource as assigned to this node. */
  give(assignment: Assignment): void;
  /** Marks the resource for release, even if it is unknown: an earlier swarmd process may have set it up. */
  withdraw(assignment: Assignment): void;
  /** Marks every resource except these for release. */
  keepOnly(assignments: readonly Assignment[]): void;
  /** Checks whether the resources of this kind that the task needs are ready. */
  check(task: Task): DependencyState;
  /**
   * Returns the calls that are due, at most one in flight per resource. A resource in use by a task is not released.
   */
  advance(isAnyTask: IsAnyTask, now: Millis): readonly ResourceCall[];
  /** Records the result of a call. Returns true if the call released the resource. */
  finished(id: string, outcome: ResourceOutcome, now: Millis): boolean;
  /** The next time at which advance() will have new work. */
  nextDeadline(): Millis | undefined;
}
