// The queries for events, users, receivers, the audit log and the data of configs.
import { isUtf8 } from "node:buffer";
import { listRecords } from "@swarmkit/proto/records";
import type { AuditEntry } from "@swarmkit/proto/types";
import { offboardingRecords } from "@swarmkit/spec/access";
import { formatDuration } from "@swarmkit/spec/parse";
import { formatCoverage } from "../../format/audit.ts";
import { foldAuditEntries, toAuditSentence } from "../../format/audit-sentence.ts";
import { toEventSentence } from "../../format/event-sentence.ts";
import { describeIssued, listChores } from "../../format/offboarding.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import { formatExpiry } from "../../format/users.ts";
import { readAuditLog } from "../../operations/audit-log.ts";
import { checkNotHidden } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findConfig } from "../../operations/find-object.ts";
import { planOffboarding } from "../../operations/users/offboard.ts";
import type { AdminQueries, AuditSummary } from "../../view-model/areas/admin.ts";
import type { QueryRequest, QueryResult } from "../../view-model/queries.ts";
import { explainMissing, type Handlers } from "./handlers.ts";
import { readSetup } from "./setup-query.ts";

const eventsMax = 200;

export const adminHandlers: Handlers<keyof AdminQueries> = {
  async events({ client, nowMs }, { nodeId: node = "", serviceId: service = "" }) {
    const { events, gaps } = await client
      .call("ListEvents", { newest: eventsMax, node, service, includeRuns: true })
      .catch(explainMissing("event history"));
    const rows = events.map((event) => {
      const { action, author, kind, message, name, objectId, timeMs: at } = event;
      const sentence = toEventSentence(event);
      return { at, kind, action, objectId, name, message, author, sentence };
    });
    const gapMs = Math.max(0, ...gaps.map(({ timeMs }) => timeMs));
    const hasGap = gapMs > (rows.length < eventsMax ? 0 : (rows[0]?.at ?? 0));
    return {
      rows: rows.reverse(),
      notes: hasGap ? [`events up to ${formatRelative(gapMs, nowMs)} may be missing`] : [],
    };
  },

  config: readConfig,
  users: listUsers,

  async removals({ client }) {
    const rows = (await listRecords(client, offboardingRecords))
      .map(({ record: { isFinished, name, startedAt } }) => ({ name, startedAt, isFinished }))
      .sort((a, b) => Number(a.isFinished) - Number(b.isFinished) || b.startedAt - a.startedAt);
    return { rows, notes: [] };
  },

  async removal(context, { name }) {
    const plan = await planOffboarding(context, { name, keep: [], wasAdmin: false });
    const all = plan.items.flatMap(({ isKept, item }) => (item && !isKept ? item : []));
    const users = all.flatMap((item) => (item.kind === "user" ? item.name : []));
    // A user is kept with its keys, and tokens and invitations are revoked in any case.
    const issued = all
      .filter(({ kind }) => kind !== "join token" && kind !== "invitation")
      .filter(({ kind, name }) => kind !== "key" || !users.includes(name))
      .map((it) => ({ keep: it.kind === "key" ? it.id : it.name, text: describeIssued(it) }));
    return { issued, chores: listChores(plan) };
  },

  audit: searchAudit,
  receivers: listReceivers,
  setup: readSetup,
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
    role: grant?.role ?? "",
    stacks: grant?.stacks ?? [],
    exec: grant?.exec ?? false,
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

async function listReceivers({ client }: CommandContext): Promise<QueryResult<"receivers">> {
  const { receivers } = await client.call("ListReceivers", {}).catch(explainMissing("receivers"));
  const rows = receivers.map((receiver) => {
    const { createdBy = "", delay, error, format, interval, name, since, state } = receiver;
    const facts = [
      interval && `every ${formatDuration(interval)}`,
      delay && `problems after ${formatDuration(delay)}`,
      receiver.deployments && "deployments",
      receiver.logLines && "log lines",
      receiver.queuedMessages > 0 && `${receiver.queuedMessages} queued`,
      receiver.droppedMessages > 0 && `${receiver.droppedMessages} dropped`,
    ].flatMap((fact) => fact || []);
    return { name, format, state, since: toMs(since), error, createdBy, facts };
  });
  return { rows, notes: [] };
}

async function searchAudit(
  context: CommandContext,
  { text }: QueryRequest<"audit">,
): Promise<QueryResult<"audit">> {
  const words = text.toLowerCase().split(/\s+/);
  const matches = (entry: AuditEntry): boolean => {
    const { details, keyId, result, sentence } = summarize(entry, 0);
    const { name, request, type } = entry;
    const line = [sentence, keyId, request, name, type, result, details].join(" ").toLowerCase();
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
    rows: foldAuditEntries(entries.slice(-entriesMax)).map(summarize).reverse(),
    notes: notes.filter(Boolean),
  };
}

function summarize(entry: AuditEntry, index: number): AuditSummary {
  const { address, count, fields, keyId, result, stack, timeMs } = entry;
  const sentence = toAuditSentence(entry);
  const details = [
    fields.length > 0 && `Changed: ${fields.join(", ")}`,
    stack && !sentence.endsWith(`stack ${stack}`) && `stack ${stack}`,
    count > 1 && `${count} times`,
    address && `from ${address}`,
  ];
  return {
    id: String(index),
    at: timeMs,
    keyId,
    sentence,
    result,
    details: details.filter(Boolean).join(" · "),
  };
}
