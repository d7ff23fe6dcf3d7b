/** Cache size. The least recently used entries are evicted, and looked up again when needed. */
const placesMax = 10_000;

/** Caches facts about the nodes' engines across requests. */
export class EngineMemory {
  /** The highest API version of each node's engine: 41 for 1.41. */
  readonly versions: Map<string, number> = new Map();
  /** Node IDs by container ID or exec ID. */
  readonly #places = new Map<string, string>();

  remember(id: string, nodeId: string): void {
    this.#places.delete(id);
    this.#places.set(id, nodeId);
    const [oldest] = this.#places.keys();
    if (this.#places.size > placesMax && oldest !== undefined) this.#places.delete(oldest);
  }

  findNode(id: string): string | undefined {
    const nodeId = this.#places.get(id);
    if (nodeId !== undefined) this.remember(id, nodeId);
    return nodeId;
  }

  forget(id: string): void {
    this.#places.delete(id);
  }
}
