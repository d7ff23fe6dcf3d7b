/** A secondary index. A record can have several keys, and several records can share a key. */
export class RecordIndex<Kind extends { readonly id: string }> {
  readonly #keysOf: (record: Kind) => readonly string[];
  readonly #found = new Map<string, Map<string, Kind>>();

  constructor(keysOf: (record: Kind) => readonly string[]) {
    this.#keysOf = keysOf;
  }

  add(record: Kind): void {
    for (const key of this.#keysOf(record)) {
      const found = this.#found.get(key);
      if (found === undefined) this.#found.set(key, new Map([[record.id, record]]));
      else found.set(record.id, record);
    }
  }

  remove(record: Kind): void {
    for (const key of this.#keysOf(record)) {
      const found = this.#found.get(key);
      found?.delete(record.id);
      if (found?.size === 0) this.#found.delete(key);
    }
  }

  find(key: string): readonly Kind[] {
    return [...(this.#found.get(key)?.values() ?? [])];
  }
}
