// The calls that a node makes to whichever manager it turns to.

import { services } from "@swarmkit/proto";
import type { Millis } from "../../core/lib/time.ts";
import { SwarmdError } from "../base/errors.ts";
import { RpcClient } from "../grpc/client/client.ts";
import { meaningOf } from "../grpc/client/failure-meaning.ts";
import { RpcError } from "../grpc/rpc-error.ts";
import { type RenewalTarget, renewIdentity } from "../identity/join/renew.ts";
import type { NodeIdentity } from "../identity/node-identity.ts";
import { dialDispatcher } from "../worker/agent/dispatcher-client.ts";
import { DispatcherError } from "../worker/agent/dispatcher-connection.ts";

/** One question whether this node is a member, in milliseconds. */
const memberTimeoutMs = 5000;

/** The agent's line to a manager. Rejects with `unavailable` when none is known. */
export async function connectDispatcher(
  target: RenewalTarget | undefined,
  identity: NodeIdentity,
): Promise<ReturnType<typeof dialDispatcher>> {
  if (target === undefined) {
    const message = "no manager is known: start swarmd with --join-addr, a manager's host:port";
    throw new DispatcherError("unavailable", message);
  }
  const { nodeId, rootPem } = identity;
  if (target.kind === "local")
    return dialDispatcher(`unix:${target.socketPath}`, { kind: "local" }, nodeId);
  const trust = { kind: "swarm", serverName: "swarm-manager", rootPem, identity } as const;
  return dialDispatcher(target.address, trust, nodeId);
}

/**
 * Whether the manager at `address` has this node on its list of those that were removed. Only an operator's command puts
 * it there. A heartbeat without a session changes nothing, and managers of all kinds answer it.
 */
export async function isRemovedBy(address: string, identity: NodeIdentity): Promise<boolean> {
  const { nodeId, rootPem } = identity;
  const trust = { kind: "swarm", serverName: "swarm-manager", rootPem, identity } as const;
  const client = new RpcClient(address, trust);
  try {
    const { Heartbeat } = services.Dispatcher;
    await client.call(Heartbeat, { sessionId: "" }, { timeoutMs: memberTimeoutMs });
    return false;
  } catch (error) {
    return error instanceof RpcError && meaningOf(error, nodeId) === "node-removed";
  } finally {
    client.close();
  }
}

/**
 * Asks one manager after the other until one answers; rejects with what the last of them said, or with what one of them
 * knows for certain.
 */
export async function askInTurn<Answer>(
  targets: readonly RenewalTarget[],
  ask: (target: RenewalTarget, others: readonly RenewalTarget[]) => Promise<Answer>,
): Promise<Answer> {
  let failure: unknown = new Error("no manager is known");
  let removal: unknown;
  for (const target of targets) {
    try {
      return await ask(
        target,
        targets.filter((other) => other !== target),
      );
    } catch (error) {
      // A manager that was left behind, as when the swarm was restored elsewhere, may take a member for removed.
      if (error instanceof SwarmdError && error.code === "node-removed") removal ??= error;
      // What else one knows for certain, the others need not be asked.
      else if (isCertain(error)) throw error;
      failure = error;
    }
  }
  throw removal ?? failure;
}

/** The next certificate, from whichever of the managers answers. */
export function renewAtAny(
  targets: readonly RenewalTarget[],
  current: NodeIdentity,
  wallNow: () => Millis,
): Promise<NodeIdentity> {
  return askInTurn(targets, (target, others) => renewIdentity(current, target, wallNow(), others));
}

/**
 * What the swarm has said of this node, and not one manager of itself; also a certificate that is of no use,
 * which is the leader's, or the clock's.
 */
export function isCertain(error: unknown): boolean {
  const codes = ["node-removed", "certificate-expired", "identity-invalid"];
  return error instanceof SwarmdError && codes.includes(error.code);
}
