// Earlier releases opened their DNS sockets in a child process, which could outlive a killed swarmd and hold the port until
// the next reboot.
import { readdir, readFile, stat } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import type { Millis } from "../../../../core/lib/time.ts";

/** If a killed process takes longer to close its sockets, the next round tries again. */
const exitMs: Millis = 100;
/** Part of that child's command line. */
const signature = 'process.send("udp", udp';

/** Kills those children in the network namespace at `path`. */
export async function killOrphans(path: string): Promise<void> {
  const wanted = await stat(path);
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    try {
      const { dev, ino } = await stat(`/proc/${pid}/ns/net`);
      if (dev !== wanted.dev || ino !== wanted.ino) continue;
      const command = await readFile(`/proc/${pid}/cmdline`, "utf8");
      if (command.includes(signature)) process.kill(Number(pid), "SIGKILL");
    } catch {
      // The process has exited.
    }
  }
  await setTimeout(exitMs);
}
