import type { KeyStore } from "./keys/key-store.ts";
import type { NodeCredentials, NodeIdentity } from "./node-identity.ts";

/**
 * The node's current identity. The certificate and the CA certificate can change while connections and listeners stay
 * open, so components read the identity from here each time they need it.
 */
export class SecurityConfig {
  /** The node's key file. All changes must go through this store, because the file is rewritten in full. */
  readonly keys: KeyStore;
  readonly #listeners = new Set<(identity: NodeIdentity) => void>();
  #identity: NodeIdentity;

  constructor({ identity, keys }: NodeCredentials) {
    this.keys = keys;
    this.#identity = identity;
  }

  get identity(): NodeIdentity {
    return this.#identity;
  }

  /** Switches to a new identity, which must already be saved. */
  replace(identity: NodeIdentity): void {
    this.#identity = identity;
    for (const listener of [...this.#listeners]) listener(identity);
  }

  /** Calls `listener` on each change. Returns a function that unsubscribes it. */
  onChange(listener: (identity: NodeIdentity) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
