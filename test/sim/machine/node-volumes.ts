// A node's storage plugin, which also checks that volumes stay mounted while their tasks run.
import type { Task } from "../../../packages/proto/gen/types.ts";
import type {
  ResourceCall,
  ResourceOutcome,
} from "../../../packages/swarmd/src/core/agent/node-resource.ts";
import { Violation } from "../engine/world.ts";
import type { Storage } from "./storage.ts";

export class NodeVolumes {
  readonly #storage: Storage;
  readonly #nodeId: string;

  constructor(storage: Storage, nodeId: string) {
    this.#storage = storage;
    this.#nodeId = nodeId;
  }

  perform({ call, id: volumeId }: ResourceCall, running: readonly Task[]): ResourceOutcome {
    const user = running.find(({ volumes }) => volumes.some(({ id }) => id === volumeId));
    if (call === "unpublish" && user !== undefined) fail(user, volumeId, "is let go of");
    const isDone =
      call === "publish"
        ? this.#storage.mount(volumeId, this.#nodeId)
        : this.#storage.unmount(volumeId, this.#nodeId);
    if (!isDone) return { ok: false, message: "the storage does not answer" };
    return call === "publish" ? { ok: true, path: `/volumes/${volumeId}` } : { ok: true };
  }

  /** Call this when a task has started. */
  sawStart(task: Task): void {
    for (const { id } of task.volumes) {
      if (!this.#storage.isMounted(id, this.#nodeId)) fail(task, id, "is not mounted");
    }
  }
}

function fail(task: Task, volumeId: string, what: string): never {
  const message = `${volumeId} ${what} on ${task.nodeId}, where ${task.id} runs with it`;
  throw new Violation("volumes stay with who has them", message);
}
