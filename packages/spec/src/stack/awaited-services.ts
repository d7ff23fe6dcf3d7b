// The status message of a task that is waiting for other services. The scheduler writes it, and clients parse it.
import type { Task } from "@swarmkit/proto/types";
import type { DependencyCondition } from "../policies/dependencies-type.ts";

export interface AwaitedService {
  readonly name: string;
  /** `stopped` is for a removed service whose place the task takes. */
  readonly condition: DependencyCondition | "stopped";
  /** The dependency's progress, in words. */
  readonly state: string;
}

/** The most services that a message names. Any others are only counted. */
const namedServicesMax = 3;

const aims: Readonly<Record<AwaitedService["condition"], string>> = {
  started: "start",
  healthy: "be healthy",
  completed: "complete",
  stopped: "stop",
};

/** Formats a message such as `waits for shop_db to be healthy: STATE; waits for shop_init to complete: STATE`. */
export function formatAwaited(awaited: readonly AwaitedService[]): string {
  const parts = awaited
    .slice(0, namedServicesMax)
    .map(({ name, condition, state }) => `waits for ${name} to ${aims[condition]}: ${state}`);
  const more = awaited.length - parts.length;
  return [...parts, ...(more > 0 ? [`waits for ${more} more services`] : [])].join("; ");
}

/** Returns the services that a task's status names, or an empty list if it is not waiting for dependencies. */
export function awaitedServicesOf({ status }: Pick<Task, "status">): readonly AwaitedService[] {
  if (status.state !== "PENDING" || !status.err.startsWith("waits for ")) return [];
  return status.err.split("; ").flatMap((part) => {
    const [, name = "", aim, state = ""] = /^waits for (\S+) to ([a-z ]+): (.*)$/.exec(part) ?? [];
    const condition = (["started", "healthy", "completed", "stopped"] as const).find(
      (candidate) => aims[candidate] === aim,
    );
    return condition === undefined ? [] : [{ name, condition, state }];
  });
}
