/** Identifies a period without change notifications. Undefined while notifications may be missed. */
export type Revision = number | string | undefined;

/** Keeps the result of a costly read for as long as its source announces no change. */
export class RevisionCache<Value> {
  #last: { readonly revision: Revision; readonly value: Value } | undefined;

  /** The revision predates the read, so a change during the read causes another one. Undefined is not cached. */
  async get(revision: Revision, read: () => Promise<Value>): Promise<Value> {
    if (revision !== undefined && revision === this.#last?.revision) return this.#last.value;
    const value = await read();
    this.#last = value === undefined ? undefined : { revision, value };
    return value;
  }
}
