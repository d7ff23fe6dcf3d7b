import type { AuditEntry, AuditSource, DeepPartial } from "@swarmkit/proto/types";

type Entry = DeepPartial<AuditEntry> & { readonly timeMs: number };

const timeMs = Date.parse("2026-03-01T11:00:00Z");
const manager = "manager-1";
const client = { user: "ci", keyId: "3f9a".repeat(16), address: "192.0.2.7", manager };
const web = { request: "UpdateService", kind: "service", name: "shop_web", stack: "shop" };

/** The audit log of a swarm with one manager. */
export const smallAudit: {
  readonly entries: readonly [Entry, Entry];
  readonly sources: readonly DeepPartial<AuditSource>[];
} = {
  entries: [
    { timeMs, type: "change", ...client, ...web, result: "ok", fields: ["env", "image"], count: 1 },
    {
      timeMs: timeMs + 5000,
      type: "refusal",
      ...client,
      ...web,
      name: "blog\u001b[2J",
      stack: "blog",
      result: "permission-denied",
      count: 3,
    },
  ],
  sources: [{ manager, successesSinceMs: timeMs, failuresSinceMs: timeMs + 5000 }],
};
