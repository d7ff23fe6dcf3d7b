import type { Role } from "./desired-host.ts";

/** The default number of managers in a swarm of three or more hosts. */
const managersDefault = 3;

export interface Candidate {
  readonly name: string;
  /** The role that the user specified, if any. */
  readonly role: Role | undefined;
  readonly zone: string | undefined;
  /** Whether the host is already a manager. Existing managers are preferred, to avoid needless changes. */
  readonly isManager: boolean;
}

export interface ManagerRequest {
  /** Undefined if the user did not specify a count. */
  readonly count: number | undefined;
  /** The number of the swarm's managers that are not among the candidates. */
  readonly others: number;
}

/**
 * Returns the names of the hosts that should be managers. Hosts with an explicit manager role always are, and the rest
 * are chosen to spread across zones. Without a count, no manager is added to the explicit ones, and no existing manager
 * is demoted.
 */
export function chooseManagers(
  candidates: readonly Candidate[],
  { count, others }: ManagerRequest,
): ReadonlySet<string> {
  const chosen = candidates.filter(({ role }) => role === "manager");
  const said = chosen.length;
  const free = candidates.filter(({ role }) => role === undefined);
  const present = free.filter(({ isManager }) => isManager);
  const usual = candidates.length + others < managersDefault ? 1 : managersDefault;
  if (count === undefined && chosen.length > 0) return namesOf([...chosen, ...present]);
  if (count === undefined) chosen.push(...present);
  const possible = Math.min(count ?? usual, free.length + said + others);
  // Round down to an odd number: with two managers, losing either one loses quorum.
  const needed = possible % 2 === 0 ? possible - 1 : possible;
  while (chosen.length + others < needed) {
    const next = findNext(free, chosen);
    if (next === undefined) break;
    chosen.push(next);
  }
  return namesOf(chosen);
}

function namesOf(candidates: readonly Candidate[]): ReadonlySet<string> {
  return new Set(candidates.map(({ name }) => name));
}

/** Picks the next manager: an existing manager if possible, otherwise a host in the zone with the fewest managers. */
function findNext(free: readonly Candidate[], chosen: readonly Candidate[]): Candidate | undefined {
  const weigh = ({ isManager, zone }: Candidate): number => {
    const neighbours = chosen.filter((other) => other.zone === zone).length;
    return isManager ? -1 : neighbours;
  };
  let best: Candidate | undefined;
  for (const candidate of free) {
    if (chosen.includes(candidate)) continue;
    if (best === undefined || weigh(candidate) < weigh(best)) best = candidate;
  }
  return best;
}
