// The queries for users, the audit log and the data of configs.
import { isUtf8 } from "node:buffer";
import type { AuditEntry } from "@swarmkit/proto/types";
import { formatCoverage } from "../../format/audit.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import { formatExpiry } from "../../format/users.ts";
import { readAuditLog } from "../../operations/audit-log.ts";
import { checkNotHidden } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findConfig } from "../../operations/find-object.ts";
import type { AdminQueries, AuditSummary } from "../../view-model/areas/admin.ts";
import type { QueryRequest, QueryResult } from "../../view-model/queries.ts";
import { describeRole } from "../../view-model/rights.ts";
import { explainMissing, type Handlers } from "./handlers.ts";

const eventsMax = 200;

export const adminHandlers: Handlers<keyof AdminQueries> = {
  async events({ client, nowMs }, { nodeId: node = "", serviceId: service = "" }) {
    const { events, gaps } = await client
      .call("ListEvents", { newest: eventsMax, node, service, includeRuns: true })
      .catch(explainMissing("event history"));
    const rows = events.map(({ action, author, kind, message, name, objectId, timeMs }) => ({
      at: timeMs,
      kind,
      action,
      objectId,
      name,
      message,
      author,
    }));
    const gapMs = Math.max(0, ...gaps.map(({ timeMs }) => timeMs));
    const hasGap = gapMs > (rows.length < eventsMax ? 0 : (rows[0]?.at ?? 0));
    return {
      rows: rows.reverse(),
      notes: hasGap ? [`events up to ${formatRelative(gapMs, nowMs)} may be missing`] : [],
    };
  },

  config: readConfig,
  users: listUsers,
  audit: searchAudit,
};

const entriesMax = 200;
const pagesMax = 50;

async function readConfig(
  context: CommandContext,
  { id }: QueryRequest<"config">,
): Promise<QueryResult<"config">> {
  const { data } = (await findConfig(context, id)).spec;
  // A config is never empty.
  if (data.length === 0) await checkNotHidden(context.client, "the config's data", ["viewer"]);
  return { text: isUtf8(data) ? Buffer.from(data).toString() : undefined };
}

async function listUsers({ client, nowMs }: CommandContext): Promise<QueryResult<"users">> {
  const { users } = await client.call("ListUsers", {});
  const rows = users.map(({ grant, keys, name, rule }) => ({
    id: `${name} ${rule}`,
    name,
    role: grant ? describeRole(grant) : "",
    rule,
    keys: keys.map((key) => ({
      id: key.id,
      origin: key.origin,
      createdAt: toMs(key.createdAt),
      createdBy: key.createdBy ?? "",
      expiry: formatExpiry(key, nowMs),
    })),
  }));
  return { rows, notes: [] };
}

async function searchAudit(
  context: CommandContext,
  { text }: QueryRequest<"audit">,
): Promise<QueryResult<"audit">> {
  const words = text.toLowerCase().split(/\s+/);
  const matches = (entry: AuditEntry): boolean => {
    const { details, keyId, request, result, user } = summarize(entry, 0);
    const line = `${user} ${keyId} ${request} ${result} ${details}`.toLowerCase();
    return words.every((word) => line.includes(word));
  };
  const { entries, hasMore, lost, sources } = await readAuditLog(context, {}, entriesMax + 1, {
    matches,
    pagesMax,
  });
  const notes = [
    ...sources.flatMap(
      ({ manager, problem }) => problem && `the log of ${manager} is missing (${problem})`,
    ),
    ...formatCoverage([], lost).split("\n"),
    entries.length > entriesMax
      ? `only the newest ${entriesMax} entries are shown; narrow the search, or run 'swarmctl audit'`
      : "",
    entries.length <= entriesMax && hasMore
      ? "older entries were not searched; run 'swarmctl audit'"
      : "",
  ];
  return {
    rows: entries.slice(-entriesMax).map(summarize).reverse(),
    notes: notes.filter(Boolean),
  };
}

function summarize(entry: AuditEntry, index: number): AuditSummary {
  const { address, count, fields, keyId, name, result, stack, timeMs, type, user } = entry;
  const details = [
    type,
    stack && `stack ${stack}`,
    fields.join(", "),
    count > 1 && `${count} times`,
    address,
  ];
  return {
    id: String(index),
    at: timeMs,
    user,
    keyId,
    request: `${entry.request} ${name}`.trim(),
    result,
    details: details.filter(Boolean).join(" · "),
  };
}
