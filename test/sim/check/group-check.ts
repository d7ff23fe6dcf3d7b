// Checks the rules of node groups against the provider's calls and the committed nodes. It reads no group's records.
import type { Node } from "../../../packages/proto/gen/types.ts";
import {
  hostFaultsOf,
  isEngineFault,
  outageMessages,
} from "../../../packages/spec/src/fitness/index.ts";
import { nodeMarkers, resourceKinds } from "../../../packages/spec/src/labels.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

export class GroupCheck {
  readonly nodes = new Map<string, Node>();
  /** The nodes that really have data. */
  readonly withData = new Set<string>();
  readonly removedByUser = new Set<string>();
  /** The highest maximum that the user has requested. */
  sizeMax = 0;
  /** Whether the user has asked for all machines to be deleted. */
  isRemoving = false;
  readonly #withReportedData = new Set<string>();
  readonly #created = new Set<string>();
  readonly #deleted = new Set<string>();
  /** The machines that the group may replace without deleting them. */
  readonly #exempt = new Set<string>();
  readonly #withOrphans = new Set<string>();

  take({ events }: Commit): void {
    for (const { kind, object, table } of events) {
      if (table === "task" && object.status.state === "ORPHANED")
        this.#withOrphans.add(object.nodeId);
      if (table === "resource" && object.kind === resourceKinds.volumeCopy) {
        const { nodeId = "" } = object.annotations.labels;
        this.#withReportedData.add(nodeId);
        this.#exempt.add(machineOf(this.nodes.get(nodeId)));
      }
      if (table !== "node" || machineOf(object) === "") continue;
      if (isManager(object) || this.removedByUser.has(object.id))
        this.#exempt.add(machineOf(object));
      if (kind === "remove" && !this.removedByUser.has(object.id)) this.#checkRemoval(object);
      if (kind === "remove") this.nodes.delete(object.id);
      else this.nodes.set(object.id, object);
    }
  }

  sawCreate(name: string): void {
    if (this.#created.has(name))
      throw new Violation("no duplicate machine", `${name} is created twice`);
    this.#created.add(name);
    const wanted = [...this.#created].filter(
      (one) => !this.#deleted.has(one) && !this.#exempt.has(one),
    );
    if (wanted.length > this.sizeMax)
      throw new Violation(
        "no duplicate machine",
        `${wanted} exceed the maximum of ${this.sizeMax}`,
      );
  }

  sawDelete(name: string, nodeId = ""): void {
    this.#deleted.add(name);
    if (name.startsWith("foreign") || this.nodes.has(nodeId))
      throw new Violation(
        "only retired machines",
        `${name} is deleted, but is a node or not the group's`,
      );
    if (this.withData.has(nodeId) && this.#withReportedData.has(nodeId))
      throw new Violation("no data deleted", `${name} is deleted with its volume`);
  }

  #checkRemoval(node: Node): void {
    const { id, status } = node;
    if (isManager(node)) throw new Violation("no manager deleted", `${id} is a manager`);
    if (node.description === undefined) return;
    if (this.isRemoving && (status.state === "DOWN" || status.message === outageMessages.awaited))
      return;
    if (status.state !== "DOWN" && this.#withOrphans.has(id))
      throw new Violation("drain first", `${id} is removed with running tasks`);
    // Without its engine, a node can no more list its volumes than one that is down. `sawDelete` covers the reported ones.
    const canReport =
      status.state !== "DOWN" && !hostFaultsOf(node.description.engine).some(isEngineFault);
    if (canReport && this.withData.has(id))
      throw new Violation("no data deleted", `${id} was not asked for its volumes`);
    const workers = [...this.nodes.values()].filter((one) => one.description && !isManager(one));
    const down = workers.filter(
      (one) => one.status.state === "DOWN" && one.spec.availability !== "DRAIN",
    );
    if (!this.isRemoving && down.length >= 2 && 3 * down.length > workers.length)
      throw new Violation(
        "stop in an outage",
        `${id} is removed while ${down.length} of ${workers.length} are down`,
      );
  }
}

export function machineOf(node: Node | undefined): string {
  return node?.spec.annotations.labels[nodeMarkers.machine] ?? "";
}

function isManager({ role, spec }: Node): boolean {
  return role === "MANAGER" || spec.desiredRole === "MANAGER";
}
