// Store resources in which the Docker API keeps its state. The data is in their labels, so that it can be filtered.
import type { Resource } from "@swarmkit/proto/types";
import { RefusalError } from "../../../base/refusal-error.ts";
import { unlessMissing } from "../../swarm/find-object.ts";
import type { SwarmClient } from "../../swarm/swarm-client.ts";

type Labels = Readonly<Record<string, string>>;

export class ResourceTable {
  readonly #kind: string;
  readonly #description: string;
  readonly #isEscaped: boolean;

  /** With `isEscaped`, the keys already differ in more than case. */
  constructor(kind: string, description: string, options?: { readonly isEscaped: boolean }) {
    this.#isEscaped = options?.isEscaped ?? false;
    this.#kind = kind;
    this.#description = description;
  }

  async list(swarm: SwarmClient, labels: Labels = {}): Promise<readonly Resource[]> {
    const filters = { kind: this.#kind, labels };
    return (await swarm.call("ListResources", { filters })).resources;
  }

  async find(swarm: SwarmClient, key: string): Promise<Resource | undefined> {
    const filters = { kind: this.#kind, names: [this.#nameOf(key)] };
    return (await swarm.call("ListResources", { filters })).resources[0];
  }

  /** Returns undefined if the key is taken. Registers the kind on first use. */
  async create(swarm: SwarmClient, key: string, labels: Labels): Promise<Resource | undefined> {
    const request = { kind: this.#kind, annotations: { name: this.#nameOf(key), labels } };
    const create = async (): Promise<Resource | undefined> =>
      (await unlessTaken(swarm.call("CreateResource", request)))?.resource;
    try {
      return await create();
    } catch (error) {
      if (!(error instanceof RefusalError && error.code === "invalid-argument")) throw error;
      const extension = { annotations: { name: this.#kind }, description: this.#description };
      await unlessTaken(swarm.call("CreateExtension", extension));
      return await create();
    }
  }

  async update(swarm: SwarmClient, resource: Resource, changes: Labels): Promise<void> {
    const { annotations, id: resourceId, meta } = resource;
    await swarm.call("UpdateResource", {
      resourceId,
      resourceVersion: meta.version,
      annotations: { ...annotations, labels: { ...annotations.labels, ...changes } },
    });
  }

  async remove(swarm: SwarmClient, { id: resourceId }: Resource): Promise<void> {
    await unlessMissing(swarm.call("RemoveResource", { resourceId }));
  }

  /** Resource names ignore case and are unique across kinds, whereas Docker's names are case-sensitive. */
  #nameOf(key: string): string {
    return `${this.#kind}/${this.#isEscaped ? key : key.replaceAll(/[A-Z^]/g, "^$&")}`;
  }
}

/** Reads a label that holds a comma-separated list. */
export function listLabel({ annotations }: Resource, key: string): readonly string[] {
  return (annotations.labels[key] ?? "").split(",").filter((item) => item !== "");
}

async function unlessTaken<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof RefusalError && error.code === "already-exists") return undefined;
    throw error;
  }
}
