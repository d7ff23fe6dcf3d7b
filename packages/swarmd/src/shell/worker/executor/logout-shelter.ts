// When a user's last login ends, systemd-logind deletes that user's files anywhere below /dev/shm. It does not follow
// symbolic links, so a task's directory there can link to a tmpfs that it leaves alone.
import { execFileSync } from "node:child_process";
import { mkdirSync, readlinkSync, statSync } from "node:fs";
import { readKernelFile } from "./kernel-file.ts";

/** A mount of its own, because /run is small and forbids running the scripts that configs may contain. */
export const shelterDirectory = "/run/swarmkit-files";

/** Returns false if the host does not need the tmpfs, or if swarmd cannot mount one that the engine would see. */
export function openShelter(): boolean {
  if (process.getuid?.() !== 0 || readKernelFile("/proc/1/comm").trim() !== "systemd") return false;
  try {
    if (readlinkSync("/proc/1/ns/mnt") !== readlinkSync("/proc/self/ns/mnt")) return false;
    mkdirSync(shelterDirectory, { recursive: true });
    if (statSync(shelterDirectory).dev === statSync("/run").dev) {
      const options = ["-t", "tmpfs", "-o", "mode=711,nosuid,nodev"];
      execFileSync("mount", [...options, "tmpfs", shelterDirectory], { stdio: "ignore" });
    }
    return true;
  } catch {
    return false;
  }
}
