import type { Task, TasksMessage } from "@swarmkit/proto/types";
import type { ReadView } from "../store/types.ts";
import { isForAgent, isWorthSending } from "./task-news.ts";

/**
 * Builds messages for agents that predate the Assignments RPC. Each message lists all of the node's tasks and no
 * dependencies, since such agents support neither secrets nor configs.
 */
export class TaskList {
  readonly #nodeId: string;
  /** The tasks as last sent to the agent. */
  readonly #told = new Map<string, Task>();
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
    const told = this.#told.get(task.id);
    if (told === undefined || isWorthSending(told, task)) this.#noted.add(task.id);
  }

  noteRemoved(taskId: string): void {
    if (this.#told.has(taskId)) this.#noted.add(taskId);
  }

  toMessage(view: ReadView): TasksMessage {
    const tasks = view.find("task", { by: "node", nodeId: this.#nodeId }).filter(isForAgent);
    this.#noted.clear();
    this.#told.clear();
    for (const task of tasks) this.#told.set(task.id, task);
    return { tasks };
  }
}
