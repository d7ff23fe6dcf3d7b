// The client side of joining the Raft group.
import { services } from "@swarmkit/proto";
import type { JoinResponse } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { callOnce, type Trust } from "../../grpc/client/client.ts";

/** Timeout of one join attempt, in milliseconds. The leader checks this manager's health and commits the change. */
const tryTimeoutMs: Millis = 15_000;

/** Delay between rounds of attempts, in milliseconds: about the length of an election. */
const pauseMs: Millis = 500;

/** Checks that the manager at `address` is serving Raft. Throws a `RefusalError` if it is not. */
export async function checkRaftHealth(options: {
  readonly address: string;
  readonly trust: Trust;
  readonly timeoutMs: Millis;
}): Promise<void> {
  const { status } = await callOnce(services.Health.Check, { service: "Raft" }, options);
  if (status !== "SERVING") {
    throw new RefusalError(
      "unavailable",
      `the manager at ${options.address} is not serving Raft yet: ${status}`,
    );
  }
}

/**
 * Joins the Raft group of the managers at `addresses`, trying each in turn until the leader responds or the timeout
 * expires. Joining is idempotent: an existing member gets its ID back. Throws the last `RefusalError`. Once this
 * resolves, this manager counts toward the quorum.
 */
export async function joinRaft(options: {
  /** At least one address, with the leader first if it is known. */
  readonly addresses: readonly string[];
  readonly trust: Trust;
  /** This manager's advertised address. The leader replaces a wildcard host with the source IP. */
  readonly ownAddress: string;
  readonly clock: Clock;
  readonly timeoutMs: Millis;
}): Promise<JoinResponse> {
  const { addresses, clock, timeoutMs } = options;
  const deadlineMs = clock.now() + timeoutMs;
  let failure = new RefusalError("unavailable", "no manager address is known");
  for (;;) {
    for (const address of addresses) {
      try {
        return await tryJoin({ ...options, address, deadlineMs });
      } catch (error) {
        if (!(error instanceof RefusalError) || !isTransient(error)) throw error;
        failure = error;
      }
      if (clock.now() >= deadlineMs) throw failure;
    }
    if (clock.now() + pauseMs >= deadlineMs) throw failure;
    await new Promise<void>((resolve) => {
      clock.setTimer(clock.now() + pauseMs, resolve);
    });
  }
}

async function tryJoin(options: {
  readonly address: string;
  readonly trust: Trust;
  readonly ownAddress: string;
  readonly clock: Clock;
  readonly deadlineMs: Millis;
}): Promise<JoinResponse> {
  const { address, trust, ownAddress, clock, deadlineMs } = options;
  const leftMs = Math.max(1, Math.ceil(deadlineMs - clock.now()));
  const timeoutMs = Math.min(tryTimeoutMs, leftMs);
  const request = { addr: ownAddress };
  return await callOnce(services.RaftMembership.Join, request, { address, trust, timeoutMs });
}

/** Whether a retry may succeed soon, for example after an election. */
function isTransient({ code }: RefusalError): boolean {
  return ["unavailable", "failed-precondition", "aborted", "resource-exhausted"].includes(code);
}
