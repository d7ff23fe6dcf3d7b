// Gives swarmd a higher scheduling priority than the tasks on its host. A manager that waits a second for a CPU is
// considered dead, which can cost the swarm its leader. Linux sets priority per thread, and all time-critical work runs
// on the main thread.
import { getPriority, setPriority } from "node:os";

const ours = -10;
const usual = 0;

let hasPriority = false;

/** Raises the priority, unless swarmd was started with a nondefault priority or lacks the permission. */
export function goFirst(): void {
  if (getPriority() !== usual) return;
  try {
    setPriority(ours);
    hasPriority = true;
  } catch {
    // Keep the default priority.
  }
}

/** Starts a child process at the default priority, which it would otherwise inherit from swarmd. */
export function startAsUsual<Started>(start: () => Started): Started {
  if (!hasPriority) return start();
  setPriority(usual);
  try {
    return start();
  } finally {
    setPriority(ours);
  }
}
