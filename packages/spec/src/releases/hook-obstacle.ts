// Why a hook has not started, as part of its service's update status. Clients that only watch the service see it too.
import { describeHold, newHold } from "./holds.ts";

const waiting = describeHold({ ...newHold, stage: "hook" }).message;
const cannotStart = "; it cannot start: ";

/** Returns the update status message of a service that is waiting for its hook. */
export function describeHookWait(obstacle: string | undefined): string {
  return obstacle === undefined ? waiting : waiting + cannotStart + obstacle;
}

/** Returns the scheduler's reason if the message says that the hook is waiting for a node, or timed out without one. */
export function findHookObstacle(message: string): string | undefined {
  if (message.startsWith(waiting + cannotStart))
    return message.slice(waiting.length + cannotStart.length);
  return /^(?:[^:]* hook failed: )?timed out after \S+ \((.*)\)$/s.exec(message)?.[1];
}
