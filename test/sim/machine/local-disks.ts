// The actual contents of the nodes' local volumes, as one version number per slot and node. Reports a violation when a
// task of a service with sticky volumes starts beside another writer, or on anything but the latest data.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { slotKey } from "../../../packages/spec/src/local-data/index.ts";
import { stickyVolumesPolicy } from "../../../packages/spec/src/policies/index.ts";
import { Violation } from "../engine/world.ts";

interface Writer {
  readonly task: Task;
  readonly isRunning: () => boolean;
}

interface SlotData {
  latest: number;
  readonly copies: Map<string, number>;
  writer: Writer | undefined;
  /** Only a task that the swarm has seen RUNNING receives requests, and so acknowledges writes. */
  isServing: boolean;
}

export class LocalDisks {
  readonly #slots = new Map<string, SlotData>();

  /** Called when a container starts. */
  sawStart(task: Task, isRunning: () => boolean): void {
    if (task.serviceAnnotations.labels[stickyVolumesPolicy.label] !== "true") return;
    const key = slotKey(task.serviceAnnotations.name, task.slot);
    const data = this.#dataOf(key);
    const other = data.writer;
    if (other?.task.id === task.id) return;
    if (
      other?.isRunning() &&
      (other.task.serviceId === task.serviceId || other.task.nodeId === task.nodeId)
    ) {
      throw new Violation("one writer", `${task.id} starts beside ${other.task.id} in ${key}`);
    }
    const version = data.copies.get(task.nodeId);
    if (data.latest > 0 && version === undefined) {
      throw new Violation("bound slot", `${key} starts on ${task.nodeId}, which has no copy`);
    }
    if ((version ?? 0) !== data.latest) {
      const message = `${key} starts on version ${version} of ${data.latest} on ${task.nodeId}`;
      throw new Violation("complete copy", message);
    }
    data.writer = { task, isRunning };
    data.isServing = false;
  }

  /** Called when a commit shows the task as RUNNING. */
  sawRunning({ id, serviceAnnotations, slot }: Task): void {
    const data = this.#slots.get(slotKey(serviceAnnotations.name, slot));
    if (data?.writer?.task.id !== id || data.isServing) return;
    data.isServing = true;
    write(data);
  }

  /** Returns the version that a copy would get. A task that is still running then writes again. */
  read(key: string, nodeId: string): number {
    const data = this.#dataOf(key);
    const version = data.copies.get(nodeId) ?? 0;
    if (data.isServing && data.writer?.isRunning()) write(data);
    return version;
  }

  activate(key: string, nodeId: string, version: number): void {
    const { copies, writer } = this.#dataOf(key);
    // The node refuses to replace a volume that is in use.
    if (!(writer?.task.nodeId === nodeId && writer.isRunning())) copies.set(nodeId, version);
  }

  #dataOf(key: string): SlotData {
    const fresh = { latest: 0, copies: new Map(), writer: undefined, isServing: false };
    const data = this.#slots.get(key) ?? fresh;
    this.#slots.set(key, data);
    return data;
  }
}

function write(data: SlotData): void {
  data.latest += 1;
  data.copies.set(data.writer?.task.nodeId ?? "", data.latest);
}
