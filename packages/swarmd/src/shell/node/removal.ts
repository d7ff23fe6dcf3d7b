// Stops the tasks and then the process when the node is removed from the swarm or told to leave it.
//
// Stopping tasks by mistake is worse than leaving them running, so a removal requires two conditions: no reachable
// manager issues a certificate to the node, and at least one manager lists it as removed, which only happens on an
// operator's command. A manager restored from a backup that predates the node does not know the node but does not list
// it as removed either, so the tasks keep running.
import { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";

export interface RemovalOptions {
  readonly nodeId: string;
  readonly log: Logger;
  /** Returns the current addresses of the other managers. */
  readonly managers: () => readonly string[];
  /** Whether a manager lists this node as removed. */
  readonly isRemovedBy: (address: string) => Promise<boolean>;
  /** Stops all tasks on this node. Resolves when they have been cleaned up. */
  readonly endTasks: () => Promise<void>;
  /** Exits the process. */
  readonly fatal: (error: Error) => void;
}

export class Removal {
  readonly #options: RemovalOptions;
  #isLeaving = false;

  constructor(options: RemovalOptions) {
    this.#options = options;
  }

  /**
   * Call when no manager issues a certificate to this node. Returns true if the node was removed and is shutting down.
   */
  async judge(): Promise<boolean> {
    const { isRemovedBy, managers } = this.#options;
    if (this.#isLeaving) return true;
    const answers = await Promise.all(managers().map((address) => isRemovedBy(address)));
    if (!answers.includes(true)) return false;
    await this.#end();
    return true;
  }

  /** Handles a request to leave. Resolves when the tasks have stopped, with false if the node is already leaving. */
  async leave(): Promise<boolean> {
    if (this.#isLeaving) return false;
    this.#isLeaving = true;
    const { endTasks, log, nodeId } = this.#options;
    log.warn("this node is leaving the swarm: stopping its tasks and shutting down", {
      node: nodeId,
    });
    await endTasks();
    return true;
  }

  async #end(): Promise<void> {
    if (this.#isLeaving) return;
    this.#isLeaving = true;
    const { endTasks, fatal, log, nodeId } = this.#options;
    log.warn("this node was removed from the swarm: stopping its tasks and shutting down", {
      node: nodeId,
    });
    await endTasks();
    const remedy =
      "to rejoin, start swarmd with --join-addr, --join-token and an empty --state-dir";
    const message = `this node (${nodeId}) was removed from the swarm, and its tasks have been stopped; ${remedy}`;
    fatal(new SwarmdError("node-removed", message));
  }
}
