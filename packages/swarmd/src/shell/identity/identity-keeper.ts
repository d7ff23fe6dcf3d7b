// Installs new node certificates and CA certificates, first on disk and then in memory.
import type { Millis } from "../../core/lib/time.ts";
import type { UnlockKey } from "../../core/model/unlock-key.ts";
import type { Logger } from "../base/log.ts";
import { Semaphore } from "../base/semaphore.ts";
import { isIssuedUnder, splitPem } from "../tls/certificate-chain.ts";
import { findFlaw, type NodeIdentity, saveRenewal, saveRootCertificate } from "./node-identity.ts";
import type { SecurityConfig } from "./security-config.ts";
import { clearRaftState, markJoining } from "./state-dir/raft-state.ts";
import type { StatePaths } from "./state-dir/state-paths.ts";

export interface IdentityKeeperOptions {
  readonly security: SecurityConfig;
  readonly paths: StatePaths;
  /** The wall clock, against which certificates are validated. */
  readonly wallNow: () => Millis;
  readonly log: Logger;
  /** Fetches the key with which managers encrypt their key files. Called when this node is promoted. */
  readonly fetchUnlockKey: (identity: NodeIdentity) => Promise<UnlockKey>;
}

export class IdentityKeeper {
  readonly #options: IdentityKeeperOptions;
  readonly #changes = new Semaphore(1);

  constructor(options: IdentityKeeperOptions) {
    this.#options = options;
  }

  /** Installs a renewed certificate. Rejects if it is not valid under the current root CA. */
  adopt(renewed: NodeIdentity): Promise<void> {
    return this.#changes.run(async () => {
      const { paths, security, wallNow } = this.#options;
      const { identity: current, keys } = security;
      const identity = { ...renewed, rootPem: current.rootPem };
      const flaw = findFlaw(identity, wallNow());
      if (flaw !== undefined) throw new Error(`the renewed certificate is unusable: ${flaw}`);
      if (current.role !== identity.role) await this.#prepareRole(identity);
      await saveRenewal(paths, { identity, keys });
      security.replace(identity);
    });
  }

  /**
   * Installs a CA certificate sent by a manager, but only if this node's certificate is valid under it. A node that
   * does not trust its own certificate would be locked out permanently.
   */
  adoptRoot(bytes: Uint8Array): Promise<void> {
    return this.#changes.run(async () => {
      const { log, paths, security } = this.#options;
      const rootPem = Buffer.from(bytes).toString("utf8");
      const { identity } = security;
      if (rootPem === identity.rootPem) return;
      if (!isIssuedUnder(identity.certificatePem, rootPem)) {
        log.warn(
          "ignoring a CA certificate from a manager: this node's certificate does not chain to it",
        );
        return;
      }
      await saveRootCertificate(paths, rootPem);
      security.replace({ ...identity, rootPem });
      log.info("the swarm has a new CA certificate");
    });
  }

  /**
   * Installs a CA bundle from an unverified source, but only if each certificate in it is self-signed and its key
   * signed this node's certificate. Only the swarm can produce such a bundle. Returns false if it is rejected.
   */
  async adoptUnprovenRoot(rootPem: string): Promise<boolean> {
    const { certificatePem } = this.#options.security.identity;
    const [own = ""] = splitPem(certificatePem);
    const roots = splitPem(rootPem);
    const isProven = roots.every((pem) => isIssuedUnder(pem, pem) && isIssuedUnder(own, pem));
    if (roots.length === 0 || !isProven) return false;
    await this.adoptRoot(Buffer.from(rootPem));
    return true;
  }

  /**
   * Prepares the state for the new role before the certificate is saved. Otherwise a crash would look like data loss.
   */
  async #prepareRole(identity: NodeIdentity): Promise<void> {
    const { fetchUnlockKey, paths, security } = this.#options;
    // A demoted manager's state is deleted after the manager has stopped.
    if (identity.role === "swarm-worker") return;
    await security.keys.changeUnlockKey(await fetchUnlockKey(identity));
    await clearRaftState(paths, security.keys);
    await markJoining(paths);
  }
}
