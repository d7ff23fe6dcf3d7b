// The handlers that create, list and revoke expiring join tokens.
import type {
  CreateJoinTokenRequest,
  CreateJoinTokenResponse,
  ListJoinTokensResponse,
  NodeRole,
  RevokeJoinTokenRequest,
  RevokeJoinTokenResponse,
} from "@swarmkit/proto/types";
import { fromDuration } from "@swarmkit/spec";
import type { Provenance } from "@swarmkit/spec/access";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";
import { createNode } from "../model/new-node.ts";
import {
  createJoinToken,
  type JoinTokenContext,
  joinTokenRecords,
  joinTokenState,
} from "../records/join-tokens.ts";
import { warnOfFirstUse } from "../records/manager-support.ts";
import { changeRecord, findRecord, listRecords } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { checkNodeLabels } from "./check-policies.ts";
import type { RandomBytes } from "./context.ts";

const ttlMsMin = 1000;
const ttlMsMax = 365 * 24 * 3_600_000;
/** Keeps the list of all tokens within one gRPC message. */
const labelCharactersMax = 1024;

const roles: ReadonlyMap<string, NodeRole> = new Map([
  ["worker", "WORKER"],
  ["manager", "MANAGER"],
]);

export function issueJoinToken(
  request: CreateJoinTokenRequest,
  tx: WriteTransaction,
  context: JoinTokenContext & { readonly randomBytes: RandomBytes },
  provenance?: Provenance,
): Outcome<CreateJoinTokenResponse> {
  const { labels, ttl, uses } = request;
  const role = roles.get(request.role);
  if (role === undefined)
    return refuse("invalid-argument", "the role is invalid; use worker or manager");
  const ttlMs = ttl === undefined ? 0 : fromDuration(ttl);
  if (ttlMs < ttlMsMin || ttlMs > ttlMsMax)
    return refuse("invalid-argument", "the TTL is out of range; use 1s to 8760h");
  if (uses < 1) return refuse("invalid-argument", "the token has no uses; allow at least one");
  if (JSON.stringify(labels).length > labelCharactersMax) {
    const message = `the labels exceed ${labelCharactersMax} characters; add some after the node has joined`;
    return refuse("invalid-argument", message);
  }
  const { spec } = createNode({ id: "", desiredRole: role, availability: "ACTIVE" });
  const expiresAt = Math.floor(context.wallNow + ttlMs);
  const created =
    checkNodeLabels({ ...spec, annotations: { ...spec.annotations, labels } }, spec, tx) ??
    createJoinToken(tx, { role, expiresAt, uses, labels, provenance }, context);
  return created.ok ? warnOfFirstUse(tx, "join-tokens", created.value) : created;
}

export function listJoinTokens(view: ReadView, context: JoinTokenContext): ListJoinTokensResponse {
  const cluster = findCluster(view);
  if (cluster === undefined) return { tokens: [] };
  const tokens = [...listRecords(view, joinTokenRecords)]
    .sort(([, left], [, right]) => left.expiresAt - right.expiresAt)
    .map(([id, record]) => ({
      id,
      role: record.role.toLowerCase(),
      state: joinTokenState(record, cluster, context),
      expiresAt: toTimestamp(record.expiresAt),
      uses: record.uses,
      used: record.used,
      labels: record.labels,
      nodeId: record.nodeId,
      createdBy: record.createdBy || undefined,
    }));
  return { tokens };
}

/** The record stays, so that a refused host learns the cause. */
export function revokeJoinToken(
  { id }: RevokeJoinTokenRequest,
  tx: WriteTransaction,
): Outcome<RevokeJoinTokenResponse> {
  // The message omits the ID, which may be a pasted token.
  if (findRecord(tx, joinTokenRecords, id) === undefined)
    return refuse("not-found", "no join token has this ID; see 'swarmctl cluster token ls'");
  changeRecord(tx, joinTokenRecords, id, { revokedBy: "user" });
  return succeed({ id });
}
