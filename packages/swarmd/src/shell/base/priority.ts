// Gives swarmd a higher scheduling priority than the tasks on its host. A manager that waits a second for a CPU is
// considered dead, which can cost the swarm its leader. Linux sets priority per thread, and all time-critical work runs
// on the main thread.
import { readFileSync, writeFileSync } from "node:fs";
import { getPriority, setPriority } from "node:os";

const ours = -10;
const usual = 0;
const oomScoreFile = "/proc/self/oom_score_adj";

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

/** Starts a child process with the default priority and OOM score. It would otherwise inherit those of swarmd. */
export function startAsUsual<Started>(start: () => Started): Started {
  const score = readOomScore();
  if (hasPriority) setPriority(usual);
  if (score < 0) setOomScore(0);
  try {
    return start();
  } finally {
    if (score < 0) setOomScore(score);
    if (hasPriority) setPriority(ours);
  }
}

function readOomScore(): number {
  try {
    return Number(readFileSync(oomScoreFile, "utf8"));
  } catch {
    return 0;
  }
}

/** A process may always return to the score that its service manager gave it. */
function setOomScore(score: number): void {
  try {
    writeFileSync(oomScoreFile, String(score));
  } catch {
    // /proc is read-only, or swarmd has no free descriptor.
  }
}
