// Controls the attachment task of a standalone container. The task runs as long as the container is connected to its
// network.
import type { Task } from "@swarmkit/proto/types";
import type { Controller, TaskExit } from "../../executor/port.ts";
import type { AttachedContainers } from "../../network/attached-containers.ts";
import type { LocalNetworks } from "./local-networks.ts";

export interface AttachmentControllerOptions {
  readonly containers: Pick<AttachedContainers, "untilLeft">;
  readonly networks: Pick<LocalNetworks, "disconnect">;
}

export class AttachmentController implements Controller {
  readonly #task: Task;
  readonly #options: AttachmentControllerOptions;

  constructor(task: Task, options: AttachmentControllerOptions) {
    this.#task = task;
    this.#options = options;
  }

  /** Does nothing, because swarmd does not manage the container. */
  async update(): Promise<void> {}

  async prepare(): Promise<void> {}

  async start(): Promise<void> {}

  async wait(signal: AbortSignal): Promise<TaskExit> {
    const [attachment] = this.#task.networks;
    const [address = ""] = attachment?.addresses[0]?.split("/") ?? [];
    await this.#options.containers.untilLeft(address, signal);
    return { exitCode: 0 };
  }

  /** Disconnects the container, which keeps running. */
  async shutdown(signal: AbortSignal): Promise<void> {
    await this.#options.networks.disconnect(this.#task, signal);
  }

  async terminate(signal: AbortSignal): Promise<void> {
    await this.shutdown(signal);
  }

  async remove(signal: AbortSignal): Promise<void> {
    await this.shutdown(signal);
  }

  async containerStatus(): Promise<undefined> {}

  async portStatus(): Promise<undefined> {}

  close(): void {}
}
