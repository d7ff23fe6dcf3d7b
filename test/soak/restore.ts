// Restores a store from its latest scheduled backup, while the client keeps writing.
import { setTimeout } from "node:timers/promises";
import { untilNone } from "./convergence.ts";
import type { Lab } from "./lab.ts";
import type { Operation } from "./operation.ts";
import { readStore, type Store } from "./stores.ts";
import { judgeRestore } from "./writes.ts";

/** The schedule's period, and time for the backups to run. */
const backupAgeMsMax = 300_000;
/** Each listing starts restic, whose key derivation is expensive. */
const listIntervalMs = 15_000;

export function restore(store: Store): Operation {
  return async ({ lab, traffic }) => {
    const writes = traffic.writes[store.writeKind];
    // The check needs writes on both sides of the backup.
    const [first] = writes;
    const sinceMs = Math.max(first?.endMs ?? Date.now(), Date.now() - backupAgeMsMax);
    const { id, time } = await untilBackup(lab, store.service, sinceMs);
    const [backupStartMs, backupEndMs] = [Date.parse(time), Date.now()];
    await untilNone(async () =>
      [...writes].some(({ startMs }) => startMs > backupEndMs)
        ? []
        : ["no write has followed the backup"],
    );
    const times = { backupStartMs, backupEndMs, restoreStartMs: Date.now(), restoreEndMs: 0 };
    await traffic.whileStopping([store.service], async () => {
      await lab.ctl(`backup restore ${store.service} --id ${id}`);
      times.restoreEndMs = Date.now();
    });
    const { undone, surviving } = judgeRestore([...writes], await readStore(lab, store), times);
    // The check after each operation requires all the others.
    for (const write of undone) writes.delete(write);
    if (surviving.length > 0)
      throw new Error(
        `${store.service} still has ${surviving.length} writes from after the backup`,
      );
    return `the backup of ${time}, ${undone.length} writes undone, ${writes.size} remain`;
  };
}

async function untilBackup(
  lab: Lab,
  service: string,
  sinceMs: number,
): Promise<{ readonly id: string; readonly time: string }> {
  const deadline = performance.now() + backupAgeMsMax;
  while (performance.now() < deadline) {
    const listed = await lab.ctl(`backup ls ${service} --format {{.ID}},{{.Time}}`);
    const [id = "", time = ""] = listed.trim().split("\n").at(-1)?.split(",") ?? [];
    if (Date.parse(time) > sinceMs) return { id, time };
    await setTimeout(listIntervalMs);
  }
  throw new Error(
    `${service} has no recent backup:\n${await lab.ctl("backup status --format json")}`,
  );
}
