// Takes tasks off nodes for reasons other than a failure or an update: a drain, a requested move, a restore, or a node
// that has been down or unfit for long enough. It follows each service's update order and availability budget, and never edits a spec.

import type { Task } from "@swarmkit/proto/types";
import { earliest, type Millis } from "../../lib/time.ts";
import { CopyLeases } from "../../local-data/requests.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { Drains } from "./drains.ts";
import { LostNodes } from "./lost-nodes.ts";
import { Moves } from "./moves.ts";
import { RestoreStops } from "./restore-stops.ts";
import { UnfitNodes } from "./unfit-nodes.ts";

export class Mover {
  readonly #moves: Moves;
  readonly #drains: Drains;
  readonly #lostNodes: LostNodes;
  readonly #unfitNodes: UnfitNodes;
  readonly #restores: RestoreStops;
  readonly #leases = new CopyLeases();

  constructor(restarts: RestartSupervisor) {
    this.#moves = new Moves(restarts);
    this.#drains = new Drains(restarts);
    this.#lostNodes = new LostNodes(restarts);
    this.#unfitNodes = new UnfitNodes(restarts);
    this.#restores = new RestoreStops(restarts);
  }

  start(store: Batch, tasks: readonly Task[], now: Millis): void {
    this.#moves.start(store, tasks, now);
    this.#drains.start(store, now);
    this.#lostNodes.start(store, now);
    this.#unfitNodes.start(store, now);
    this.#restores.start(store);
    this.#leases.start(store, now);
  }

  observe(event: StoreEvent, view: ReadView, now: Millis): void {
    this.#moves.observe(event, now);
    this.#drains.observe(event, now);
    this.#lostNodes.observe(event, view, now);
    this.#unfitNodes.observe(event, view, now);
    this.#restores.observe(event, view);
    this.#leases.observe(event, now);
  }

  /** Must run before restarts and updates, which would otherwise replace the task of a move that has failed. */
  advanceMoves(store: Batch, now: Millis): void {
    this.#leases.run(store, now);
    this.#moves.run(store, now);
  }

  /** Must run after restarts and updates, so that the budgets account for them. */
  evict(store: Batch, now: Millis): void {
    this.#restores.run(store, now);
    this.#lostNodes.run(store, now);
    this.#unfitNodes.run(store, now);
    this.#drains.run(store, now);
  }

  nextDeadline(): Millis | undefined {
    return earliest(
      [this.#moves, this.#drains, this.#lostNodes, this.#unfitNodes, this.#leases].map((part) =>
        part.nextDeadline(),
      ),
    );
  }
}
