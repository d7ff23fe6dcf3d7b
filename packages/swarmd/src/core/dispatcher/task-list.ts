import type { Task, TasksMessage } from "@swarmkit/proto/types";
import type { ReadView } from "../store/types.ts";
import { isForAgent, isWorthSending } from "./task-updates.ts";

/**
 * Builds messages for agents that predate the Assignments RPC. Each message lists all of the node's tasks and no
 * dependencies, since such agents support neither secrets nor configs.
 */
export class TaskList {
  readonly #nodeId: string;
  /** The tasks as last sent to the agent. */
  readonly #sent = new Map<string, Task>();
  readonly #noted = new Set<string>();

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  /** The number of tasks that have changed since the last message. */
  get notedCount(): number {
    return this.#noted.size;
  }

  /** Records a change to one of this node's tasks. */
  note(task: Task): void {
    if (!isForAgent(task)) return;
    const sent = this.#sent.get(task.id);
    if (sent === undefined || isWorthSending(sent, task)) this.#noted.add(task.id);
  }

  noteRemoved(taskId: string): void {
    if (this.#sent.has(taskId)) this.#noted.add(taskId);
  }

  toMessage(view: ReadView): TasksMessage {
    const tasks = view.find("task", { by: "node", nodeId: this.#nodeId }).filter(isForAgent);
    this.#noted.clear();
    this.#sent.clear();
    for (const task of tasks) this.#sent.set(task.id, task);
    return { tasks };
  }
}
