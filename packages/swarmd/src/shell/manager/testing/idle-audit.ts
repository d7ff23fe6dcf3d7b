import { MemoryStore } from "../../../core/store/memory-store.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { AuditLog } from "../audit/audit-log.ts";

const emptyStore = new MemoryStore({ encodeAction: () => new Uint8Array() });

/** The audit log of a swarm without users, which writes nothing. */
export const idleAudit: AuditLog = new AuditLog({
  directory: "/nonexistent",
  view: () => emptyStore.view(),
  clock: systemClock,
  wallNow: Date.now,
  log: silentLogger,
});
