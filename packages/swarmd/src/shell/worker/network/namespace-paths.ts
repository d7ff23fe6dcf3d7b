// Finds the network namespace behind a path. An engine with its own mount namespace, such as the snap, mounts its
// containers' namespaces only there, and the host sees empty files.
import { readlinkSync, realpathSync, statfsSync, statSync } from "node:fs";
import type { Millis } from "../../../core/lib/time.ts";
import { listPids, readProcessFile } from "../executor/host-process.ts";

/** NSFS_MAGIC. */
const namespaceFileSystem = 0x6e736673;
/** Paths are polled, and a search reads all of /proc. */
const searchIntervalMs: Millis = 1000;

let lastSearch = { at: -Infinity, pids: [] as readonly number[] };

export function isNamespace(path: string): boolean {
  try {
    return statfsSync(path).type === namespaceFileSystem;
  } catch {
    return false;
  }
}

/** Returns the path at which swarmd can open the namespace of an engine's `SandboxKey`, or else the key itself. */
export function locateSandbox(key: string): string {
  if (isNamespace(key)) return key;
  try {
    // An absolute link such as /var/run would lead back out of the engine's root.
    const path = realpathSync(key);
    return (
      listEngines()
        .map((pid) => `/proc/${pid}/root${path}`)
        .find(isNamespace) ?? key
    );
  } catch {
    return key;
  }
}

function listEngines(): readonly number[] {
  const at = performance.now();
  if (at >= lastSearch.at + searchIntervalMs)
    lastSearch = { at, pids: listPids().filter(isEngine) };
  return lastSearch.pids;
}

/** With live-restore, only the shims outlast a restart. Any user or container can give a process one of these names. */
function isEngine(pid: number): boolean {
  try {
    return (
      /^(dockerd|containerd-shim)/.test(readProcessFile(pid, "comm")) &&
      statSync(`/proc/${pid}`).uid === 0 &&
      readlinkSync(`/proc/${pid}/ns/pid`) === readlinkSync("/proc/self/ns/pid")
    );
  } catch {
    return false;
  }
}
