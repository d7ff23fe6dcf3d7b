// Requests that a node sends to any available manager.

import { services } from "@swarmkit/proto";
import type { Millis } from "../../core/lib/time.ts";
import { SwarmdError } from "../base/errors.ts";
import { RpcClient } from "../grpc/client/client.ts";
import { meaningOf } from "../grpc/client/failure-meaning.ts";
import type { BlobHolder } from "../grpc/client/fetch-blob.ts";
import { RpcError } from "../grpc/rpc-error.ts";
import { type RenewalTarget, renewIdentity } from "../identity/join/renew.ts";
import type { NodeIdentity } from "../identity/node-identity.ts";
import { dialDispatcher } from "../worker/agent/dispatcher-client.ts";
import { DispatcherError } from "../worker/agent/dispatcher-connection.ts";

/** Timeout for checking whether this node is still a member, in milliseconds. */
const memberTimeoutMs = 5000;

/** Connects the agent to a manager's dispatcher. Rejects with `unavailable` if no manager is known. */
export async function connectDispatcher(
  target: RenewalTarget | undefined,
  identity: NodeIdentity,
): Promise<ReturnType<typeof dialDispatcher>> {
  if (target === undefined) {
    const message =
      "no manager is known: start swarmd with --join-addr set to a manager's host:port";
    throw new DispatcherError("unavailable", message);
  }
  const { address, trust } = toDialTarget(target, identity);
  return dialDispatcher(address, trust, identity.nodeId);
}

export function listBlobHolders(
  targets: readonly RenewalTarget[],
  identity: NodeIdentity,
): readonly BlobHolder[] {
  return targets.map((target) => toDialTarget(target, identity));
}

export function toDialTarget(target: RenewalTarget, identity: NodeIdentity): BlobHolder {
  if (target.kind === "local")
    return { address: `unix:${target.socketPath}`, trust: { kind: "local" } };
  const { rootPem } = identity;
  return {
    address: target.address,
    trust: { kind: "swarm", serverName: "swarm-manager", rootPem, identity },
  };
}

/**
 * Checks whether the manager at `address` lists this node as removed, which only happens on an operator's command. Uses
 * a heartbeat without a session, which has no side effects and which both Go and TypeScript managers answer.
 */
export async function isRemovedBy(address: string, identity: NodeIdentity): Promise<boolean> {
  const { trust } = toDialTarget({ kind: "remote", address }, identity);
  const client = new RpcClient(address, trust);
  try {
    const { Heartbeat } = services.Dispatcher;
    await client.call(Heartbeat, { sessionId: "" }, { timeoutMs: memberTimeoutMs });
    return false;
  } catch (error) {
    return error instanceof RpcError && meaningOf(error, identity.nodeId) === "node-removed";
  } finally {
    client.close();
  }
}

/**
 * Tries the managers in order until one responds. Rejects with a definitive error if there is one, otherwise with the
 * last error.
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
      // A stale manager, such as one left behind when the swarm was restored elsewhere, may wrongly report a removal.
      if (error instanceof SwarmdError && error.code === "node-removed") removal ??= error;
      // Other definitive errors make it unnecessary to try the remaining managers.
      else if (isCertain(error)) throw error;
      failure = error;
    }
  }
  throw removal ?? failure;
}

/** Renews the certificate at the first manager that responds. */
export function renewAtAny(
  targets: readonly RenewalTarget[],
  current: NodeIdentity,
  wallNow: () => Millis,
): Promise<NodeIdentity> {
  return askInTurn(targets, (target, others) => renewIdentity(current, target, wallNow(), others));
}

/**
 * Whether every manager would return the same error: it concerns this node's standing in the swarm, or an unusable
 * certificate caused by the leader or the clock.
 */
export function isCertain(error: unknown): boolean {
  const codes = ["node-removed", "certificate-expired", "identity-invalid"];
  return error instanceof SwarmdError && codes.includes(error.code);
}
