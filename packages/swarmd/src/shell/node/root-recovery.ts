// Recovers a node that was down during a CA rotation, for so long that no manager still presents a certificate signed
// by the old CA. The node fetches the CA certificate that its own certificate belongs to (swarmkit ca/renewer.go).
import type { ManagerFailureCode } from "../../core/agent/manager-failure.ts";
import { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";
import { messageOf } from "../base/message-of.ts";
import type { IdentityKeeper } from "../identity/identity-keeper.ts";
import { fetchRoot } from "../identity/join/join.ts";

export interface RootRecoveryOptions {
  readonly keeper: Pick<IdentityKeeper, "adoptUnprovenRoot">;
  readonly log: Logger;
  /** Called when the manager's CA did not issue this node's certificate. */
  foreign(error: SwarmdError, address: string): void;
}

/**
 * Call with the failure code when a session with the manager at `address` could not be established. The server is not
 * verified, so its CA certificate is accepted only if that CA's key signed this node's certificate. This is sufficient
 * proof, so managers use it too. SwarmKit's managers do not, and have to rejoin.
 */
export async function recoverRoot(
  code: ManagerFailureCode,
  address: string,
  { foreign, keeper, log }: RootRecoveryOptions,
): Promise<void> {
  if (code !== "untrusted-manager") return;
  try {
    const isAdopted = await keeper.adoptUnprovenRoot((await fetchRoot(address)).pem);
    if (!isAdopted) foreign(foreignSwarm(address), address);
  } catch (error) {
    const reason = messageOf(error);
    log.warn("cannot fetch the swarm's CA certificate", { address, reason });
  }
}

function foreignSwarm(address: string): SwarmdError {
  const why =
    "the manager belongs to another swarm, or the CA was rotated while this node was down";
  const remedy = "start with an empty --state-dir to join that swarm, or use another --join-addr";
  const message = `the manager at ${address} did not issue this node's certificate: ${why}; ${remedy}`;
  return new SwarmdError("root-mismatch", message);
}
