// Delays the start of a one-off task's container until its client has attached. Reading the early output from the log
// instead would race with the live output, and corrupt binary data.
import { orAborted } from "../../base/or-aborted.ts";

/** Bounds the attachments that arrive before their container waits, or to containers that never do. */
const namesMax = 1000;

export class AttachGate {
  readonly #gates = new Map<string, PromiseWithResolvers<void>>();

  /** Call when the engine has accepted a request to attach to the container of this name. */
  open(name: string): void {
    this.#find(name).resolve();
  }

  async wait(name: string, signal: AbortSignal): Promise<void> {
    await orAborted(this.#find(name).promise, signal);
  }

  #find(name: string): PromiseWithResolvers<void> {
    const gate = this.#gates.get(name) ?? Promise.withResolvers<void>();
    this.#gates.set(name, gate);
    const [oldest = ""] = this.#gates.keys();
    if (this.#gates.size > namesMax) this.#gates.delete(oldest);
    return gate;
  }
}
