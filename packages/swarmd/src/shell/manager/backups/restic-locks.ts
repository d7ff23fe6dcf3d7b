// Removes stale locks without harming other processes. restic tests a lock from its own host by sending SIGHUP to the
// lock's PID. After a reboot, that PID can belong to swarmd or to a task, which the signal would end.
import { readFile } from "node:fs/promises";
import { hostname } from "node:os";
import type { Millis } from "../../../core/lib/time.ts";

/** restic removes an older lock without a test. */
const lockLifeMs: Millis = 30 * 60_000;
/** restic ignores a damaged lock, and the owner of a lock may remove it at any time. */
const noLock = /invalid data|too short|verification failed|<lock\/.*(not exist|no such file)/;

/** `run` runs restic and returns its output. While a lock's PID may be reused, all locks stay, because restic cannot remove just one. */
export async function removeStaleLocks(
  run: (words: readonly string[]) => Promise<string>,
): Promise<void> {
  const ids = (await run(["list", "locks", "--no-lock"])).match(/^[0-9a-f]{64}$/gm) ?? [];
  for (const id of ids) {
    const text = await run(["cat", "lock", "--no-lock", id]).catch((error: unknown) =>
      noLock.test(String(error)) ? "{}" : undefined,
    );
    if (text === undefined) return;
    const lock = JSON.parse(text);
    if (lock.hostname !== hostname() || Date.now() - Date.parse(lock.time) > lockLifeMs) continue;
    const program = await readFile(`/proc/${Number(lock.pid)}/comm`, "utf8").catch(() => undefined);
    if (program !== undefined && !program.includes("restic")) return;
  }
  if (ids.length > 0) await run(["unlock"]);
}
