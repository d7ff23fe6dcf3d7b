// Explains why a manager cannot route a call to a leader.
import { wireTexts } from "@swarmkit/spec/text";

/** A manager's connections to the others. */
export interface ManagerReach {
  /** Includes this manager. */
  readonly managerCount: number;
  /** Addresses of the managers that this one cannot reach. */
  readonly unreached: readonly string[];
}

export const stalledText: string = `${wireTexts.diskHung.format()}: a write to its Raft log hangs, or the disk is full.`;

/** SwarmKit's message, which users search for and clients match. */
const noLeader =
  `The ${wireTexts.noLeader.format()}. It's possible that too few managers are online. ` +
  "Make sure more than half of the managers are online.";

/** A manager that reaches a majority may have lost only its own link to a leader that the others still follow. */
export function describeNoLeader({ managerCount, unreached }: ManagerReach): string {
  const reachedCount = managerCount - unreached.length;
  const summary =
    reachedCount > 1 && reachedCount > managerCount / 2
      ? `${wireTexts.cutOff.format()}, but ${reachedCount} of ${managerCount} managers are online, so another manager may work.`
      : noLeader;
  if (unreached.length === 0) return summary;
  const remedy =
    "check that swarmd is running there and that the network allows the connection. " +
    "If the addresses have changed, start each manager with --join-addr set to the addresses of the others";
  return `${summary} This manager cannot reach ${unreached.join(", ")}: ${remedy}.`;
}
