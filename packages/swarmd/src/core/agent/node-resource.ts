// Node resources are objects other than tasks that a manager assigns to a node and that tasks depend on. Volumes are
// currently the only kind. The host sets them up and tears them down through calls that can be slow and can fail.
import type { Task, VolumeAssignment } from "@swarmkit/proto/types";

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
