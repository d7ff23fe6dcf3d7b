// A node that was off for long, and whose certificate has expired: it gets a new one before it does anything
// else.
import type { Millis } from "../../core/lib/time.ts";
import type { Logger } from "../base/log.ts";
import type { IdentityKeeper } from "../identity/identity-keeper.ts";
import { isExpiredAt, type RenewalTarget } from "../identity/join/renew.ts";
import type { NodeIdentity } from "../identity/node-identity.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import { hasLog } from "../identity/state-dir/raft-state.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import { cannotIssue, issueFromOwnLog } from "../manager/backup/renew-expired.ts";
import { isCertain, renewAtAny } from "./manager-calls.ts";

/** Between two rounds in which no manager had a certificate to give, in milliseconds. */
const pauseMs = 5000;

export interface RenewAtStartOptions {
  readonly security: SecurityConfig;
  readonly keeper: Pick<IdentityKeeper, "adopt">;
  readonly paths: StatePaths;
  /** The managers to ask; asked anew for each round. */
  readonly targets: () => readonly RenewalTarget[];
  /** The operator wants this manager to go on without the others. */
  readonly isForced: boolean;
  readonly wallNow: () => Millis;
  readonly log: Logger;
}

/**
 * Resolves when the certificate is valid, at once if it is. A worker waits for its managers. A manager that
 * reaches none issues itself a certificate: they may all have been off. Rejects with `certificate-expired`,
 * `node-removed`, or as reading the log does; with `identity-invalid` when the managers' new certificate has
 * expired as well, as the clock is wrong then, and a supervisor may find it right in a moment.
 */
export async function renewAtStart(options: RenewAtStartOptions): Promise<void> {
  const { keeper, log, security, wallNow } = options;
  let toldReason = "";
  while (isExpiredAt(security.identity, wallNow())) {
    const { nodeId } = security.identity;
    try {
      await keeper.adopt(await renew(options));
      log.info("this node's certificate had expired; it has a new one", { node: nodeId });
    } catch (error) {
      if (!(error instanceof NobodyAnswers)) throw error;
      const { message: reason } = error;
      if (reason !== toldReason) {
        log.warn("this node's certificate has expired, and no manager answers; trying again", {
          node: nodeId,
          reason,
        });
      }
      toldReason = reason;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}

class NobodyAnswers extends Error {}

async function renew(options: RenewAtStartOptions): Promise<NodeIdentity> {
  const { isForced, security, targets, wallNow } = options;
  const { identity } = security;
  if (isForced) {
    const own = await issueOwn(options);
    if (own === undefined) throw cannotIssue(identity);
    return own;
  }
  try {
    return await renewAtAny(targets(), identity, wallNow);
  } catch (error) {
    if (isCertain(error)) throw error;
    const own = await issueOwn(options);
    if (own !== undefined) return own;
    throw new NobodyAnswers(error instanceof Error ? error.message : String(error));
  }
}

async function issueOwn(options: RenewAtStartOptions): Promise<NodeIdentity | undefined> {
  const { isForced, log, paths, security, wallNow } = options;
  const { identity, keys: keyStore } = security;
  if (identity.role !== "swarm-manager" || !hasLog(paths)) return undefined;
  const keys = await keyStore.loadDataKeys({ create: false });
  const own = await issueFromOwnLog({ identity, isForced, keys, nowMs: wallNow(), paths });
  if (own !== undefined)
    log.warn("this manager has issued itself a certificate, as no other answers");
  return own;
}
