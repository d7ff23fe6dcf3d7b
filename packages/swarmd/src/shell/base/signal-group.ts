/** Signals the process group of a detached child. */
export function signalGroup(pid: number | undefined, name: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, name);
  } catch {
    // All of its processes have exited.
  }
}
