// Services that the operator never updates and that fit on any node, so only a fault can explain a missing task.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { NamedServices, type Submit } from "./named-services.ts";

export interface Witness {
  readonly name: string;
  /** Undefined for a global service. */
  readonly replicas?: number;
  /** The only node that may run the service. */
  readonly nodeId?: string;
}

const prefix = "witness-";

export function isWitness({ serviceAnnotations }: Task): boolean {
  return serviceAnnotations.name.startsWith(prefix);
}

/** Names the task's slot or, in a global service, its node. */
export function instanceOf({ nodeId, serviceAnnotations, slot }: Task): string {
  return `${serviceAnnotations.name}.${slot === 0 ? nodeId : slot}`;
}

export class Witnesses {
  readonly wanted: Witness[] = [];
  readonly #services: NamedServices;

  constructor(submit: Submit) {
    this.#services = new NamedServices(submit);
  }

  addEachKind(): void {
    this.add({ name: "spread", replicas: 4 });
    this.add({ name: "global" });
    for (const nodeId of ["agent-1", "agent-2"]) this.add({ name: nodeId, replicas: 1, nodeId });
  }

  add(witness: Witness): void {
    const { nodeId, replicas } = witness;
    const name = prefix + witness.name;
    this.wanted.push({ ...witness, name });
    this.#services.create(name, {
      policies: {},
      ...(replicas === undefined ? { global: {} } : { replicated: { replicas } }),
      ...(nodeId !== undefined && { task: { placement: { constraints: [`node.id==${nodeId}`] } } }),
    });
  }

  removeAll(): void {
    for (const { name } of this.wanted.splice(0)) this.#services.remove(name);
  }
}
