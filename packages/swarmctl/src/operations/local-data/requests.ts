// Sends LocalData requests to the leader, or decides them here if the leader is too old to.

import { randomUUID } from "node:crypto";
import { putRecord, removeRecord } from "@swarmkit/proto/records";
import type { Finding, LocalDataResponse, MessageTypes } from "@swarmkit/proto/types";
import { readIntent, withIntent } from "@swarmkit/spec/admission";
import {
  type CopyLease,
  copyLeaseMs,
  copyLeaseRecords,
  type LocalDataRpc,
  localDataRequests,
} from "@swarmkit/spec/local-data-operations";
import { hasVolumeIndex } from "@swarmkit/spec/policies";
import { copyRecords } from "@swarmkit/spec/records";
import { findResource, type SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { readSwarm } from "../../client/load-state.ts";
import { hasStatus, isOutOfSequence, isUnknownCall, RpcError } from "../../client/rpc-error.ts";
import { changeNewest } from "../change-newest.ts";
import type { CommandContext } from "../command/context.ts";
import { confirmRisks, withConsent } from "../risks.ts";

const kinds: Readonly<Record<string, ErrorKind>> = {
  "already-exists": "conflict",
  "not-found": "not-found",
};

class Denial extends CliError {
  readonly finding: Finding;

  constructor(what: string, status: string, finding: Finding) {
    const kind = kinds[status.toLowerCase().replace("_", "-")] ?? "failed";
    super(kind, { what, why: finding.reason, remedy: finding.remedy });
    this.finding = finding;
  }
}

/** `what` begins the error for a request that is denied. */
export async function requestLocalData<Name extends LocalDataRpc>(
  client: ControlClient,
  name: Name,
  request: MessageTypes[`${Name}Request`],
  what: string,
): Promise<LocalDataResponse> {
  try {
    return await client.call<LocalDataRpc>(name, request);
  } catch (error) {
    if (error instanceof RpcError && error.finding)
      throw new Denial(what, error.status, error.finding);
    if (!isUnknownCall(error)) throw error;
  }
  const look = () =>
    readLocalData(client, (state) => {
      const decision = localDataRequests[name](request, state, randomUUID());
      if ("finding" in decision) return decision;
      const writes = decision.writes
        .filter(({ kind }) => isMaintained(state, kind.kind))
        .map((write) => ({ ...write, old: findResource(state, write.kind, write.key) }));
      return { ...decision, writes };
    });
  return await changeNewest(await look(), {
    look,
    isRace: (error) => isOutOfSequence(error) || hasStatus(error, "NOT_FOUND", "ALREADY_EXISTS"),
    write: async (decision) => {
      if ("finding" in decision) throw new Denial(what, decision.status, decision.finding);
      for (const { kind, key, record, old } of decision.writes) {
        if (record !== undefined) await putRecord(client, kind, key, record, old);
        else if (old !== undefined) await removeRecord(client, old);
      }
      return decision;
    },
  });
}

/** The caller has compared the copies, and its user has accepted any difference. */
export async function requestWithConsent<Name extends "ChooseCopy" | "MoveTask">(
  context: CommandContext,
  name: Name,
  request: MessageTypes[`${Name}Request`],
  what: string,
): Promise<LocalDataResponse> {
  return await sendWithConsent(context, request, what, (it) =>
    requestLocalData(context.client, name, asCompared(it), what),
  );
}

/** Tells the leader that the data which the request gives up has been compared with the copy that replaces it. */
export function asCompared<Request extends object>(request: Request): Request {
  return withIntent(request, { ...readIntent(request), hasComparedCopies: true });
}

/** Repeats the request with the user's consent to each risk for which it is denied. */
export async function sendWithConsent<Request extends object, Response>(
  context: CommandContext,
  request: Request,
  what: string,
  send: (request: Request) => Promise<Response>,
): Promise<Response> {
  for (let acceptedRisks = context.acceptedRisks ?? []; ;) {
    try {
      return await send(withConsent(request, acceptedRisks));
    } catch (error) {
      const finding =
        error instanceof Denial || error instanceof RpcError ? error.finding : undefined;
      if (!finding?.risk || acceptedRisks.includes(finding.risk)) throw error;
      acceptedRisks = await confirmRisks({ ...context, acceptedRisks }, [finding], what);
    }
  }
}

/** Like `readSwarm`, without the records that an older leader would have left outdated. */
export async function readLocalData<R>(
  client: ControlClient,
  read: (state: SwarmState) => R,
): Promise<R> {
  return await readSwarm(client, (state) =>
    read({
      get: state.get,
      find: (table, query) =>
        state.find(table, query).filter((it) => !("kind" in it) || isMaintained(state, it.kind)),
    }),
  );
}

/** A leader that expires leases also decides every request that depends on them. */
function isMaintained(state: SwarmState, kind: string): boolean {
  if (kind === copyRecords.kind) return hasVolumeIndex(state.find("node", { by: "all" }));
  return kind !== copyLeaseRecords.kind;
}

/** Holds a copy while `work` runs, and records the result. The signal is aborted if the lease is lost. */
export async function withCopyLease<T>(
  context: CommandContext,
  copy: Omit<CopyLease, "renewals">,
  what: string,
  work: (lost: AbortSignal) => Promise<T>,
): Promise<T> {
  const lease = { ...copy, leaseId: randomUUID() };
  await requestLocalData(context.client, "LeaseCopy", lease, what);
  const over = new AbortController();
  void keepLease(context, lease.leaseId, over);
  let completed = "";
  try {
    const result = await work(over.signal);
    completed = copy.operation;
    return result;
  } catch (error) {
    if (!over.signal.aborted) throw error;
    const why = "its lease on the volume has expired";
    throw new CliError("failed", { what, why, remedy: "run the command again" });
  } finally {
    over.abort();
    const client = context.signal.aborted ? context.connectAgain() : context.client;
    await requestLocalData(client, "ReleaseCopy", { ...lease, completed }, what)
      .catch((error: unknown) => {
        // The lease expires by itself, but a service would keep waiting for the removed data.
        if (completed === "removal") throw error;
      })
      .finally(() => client !== context.client && client.close());
  }
}

async function keepLease(
  { client, pause }: CommandContext,
  leaseId: string,
  over: AbortController,
): Promise<void> {
  while (!over.signal.aborted) {
    await pause(copyLeaseMs / 4, over.signal);
    if (over.signal.aborted) return;
    const error = await client.call("RenewCopyLease", { leaseId }).catch((it: unknown) => it);
    if (isUnknownCall(error)) return;
    if (hasStatus(error, "NOT_FOUND")) over.abort();
  }
}
