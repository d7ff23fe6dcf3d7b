// Merges the audit logs of all managers.
import { services } from "@swarmkit/proto";
import type { ListAuditRequest, ListAuditResponse } from "@swarmkit/proto/types";
import type { ClusterMember } from "../../../core/model/cluster-member.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { callOnce, type Trust } from "../../grpc/client/client.ts";
import type { AuditLog } from "./audit-log.ts";
import { AuditPage } from "./audit-page.ts";

/** A user waits for the result, and a manager that is down must not make the command time out. */
const peerTimeoutMs = 5000;

export interface AuditSources {
  readonly audit: AuditLog;
  readonly nodeId: string;
  readonly members: () => readonly ClusterMember[];
  readonly trust: () => Trust;
}

export async function listAudit(
  request: ListAuditRequest,
  { audit, members, nodeId, trust }: AuditSources,
): Promise<ListAuditResponse> {
  const peers = request.isLocal ? [] : members().filter((member) => member.nodeId !== nodeId);
  const read = (id: string, reading: Promise<ListAuditResponse>) => {
    const node = audit.view().get("node", id);
    return withManager(node === undefined ? id : hostOf(node), reading);
  };
  const responses = await Promise.all([
    read(nodeId, audit.search(request)),
    ...peers.map((peer) => read(peer.nodeId, searchPeer(peer.addr, trust(), request))),
  ]);
  const page = new AuditPage(request);
  page.add({
    entries: responses.flatMap(({ entries }) => entries),
    hasMore: responses.some(({ hasMore }) => hasMore),
  });
  return { ...page.result, sources: responses.flatMap(({ sources }) => sources) };
}

async function withManager(
  manager: string,
  reading: Promise<ListAuditResponse>,
): Promise<ListAuditResponse> {
  try {
    const { entries, hasMore, sources } = await reading;
    return {
      entries: entries.map((entry) => ({ ...entry, manager })),
      hasMore,
      sources: sources.map((source) => ({ ...source, manager })),
    };
  } catch (error) {
    const problem =
      error instanceof RefusalError && error.code === "unimplemented"
        ? "it runs Docker or an earlier release, which keeps no audit log"
        : (error as Error).message || "the request failed";
    const source = { manager, problem, successesSinceMs: 0, failuresSinceMs: 0 };
    return { entries: [], hasMore: false, sources: [source] };
  }
}

async function searchPeer(
  address: string,
  trust: Trust,
  request: ListAuditRequest,
): Promise<ListAuditResponse> {
  const options = { address, trust, timeoutMs: peerTimeoutMs };
  return await callOnce(services.Audit.ListAudit, { ...request, isLocal: true }, options);
}
