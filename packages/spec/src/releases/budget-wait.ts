// An update that waits for its availability budget says so at the end of its status message. The start of the message
// stays, because clients recognize canaries and the cause of a rollback by it.
import type { Service } from "@swarmkit/proto/types";
import { formatShellLine } from "../parse/shell-line.ts";
import { downReasons, wireTexts } from "../text/wire-texts.ts";
import { isUpdateUnderWay } from "../update-state.ts";

export { downReasons };

export type DownReason = keyof typeof downReasons;

export interface BudgetWait {
  /** A replica that is unavailable, such as `db.2`. */
  readonly replica: string;
  /** One of `downReasons`. */
  readonly why: string;
  /** The budget that would let the update continue, and the services that would have to state it. None if that would cost a cluster its majority. */
  readonly needed: number;
  readonly services: readonly string[];
}

const lasting: readonly DownReason[] = [
  "lostNode",
  "lostData",
  "stopped",
  "scaledDown",
  "unhealthy",
  "failing",
  "pending",
];

export function withBudgetWait(message: string, wait: BudgetWait | undefined): string {
  const [start = message] = parseWait(message) ?? [];
  if (wait === undefined) return start;
  const { needed, replica, services, why } = wait;
  if (services.length === 0) return wireTexts.awaitsMember.format(start, replica, why);
  return wireTexts.awaitsReplica.format(start, replica, why, needed, services.join(", "));
}

export function findBudgetWait(service: Service): BudgetWait | undefined {
  const values = parseWait(service.updateStatus?.message ?? "");
  if (values === undefined || !isUpdateUnderWay(service)) return undefined;
  const [, replica = "", why = "", needed = 0, services] = values;
  return { replica, why, needed: Number(needed), services: services?.split(", ") ?? [] };
}

function parseWait(message: string): readonly string[] | undefined {
  return wireTexts.awaitsReplica.parse(message) ?? wireTexts.awaitsMember.parse(message);
}

/** Whether the replica is unlikely to return unless someone acts. */
export function isLastingWait({ why }: BudgetWait): boolean {
  return lasting.some((reason) => downReasons[reason].parse(why));
}

export function describeBudgetWait({ replica, why }: BudgetWait): string {
  return `another replica can stop only when ${replica} is available, but it ${why}`;
}

export function adviseOnBudgetWait({ needed, replica, services, why }: BudgetWait): string {
  const raise = services.map(
    (name) => `'swarmctl service update -d ${formatShellLine([name])} --max-unavailable ${needed}'`,
  );
  const force =
    raise.length === 0
      ? "stopping another member now would cost the cluster its majority"
      : `if the application can run with ${needed} replicas down, run ${raise.join(" and ")}`;
  const way = downReasons.scaledDown.parse(why)
    ? "scale its service up, or remove that service if it has left the cluster"
    : `see 'swarmctl task why ${formatShellLine([replica])}'`;
  return `the update continues by itself when ${replica} is back (${way}); ${force}`;
}
