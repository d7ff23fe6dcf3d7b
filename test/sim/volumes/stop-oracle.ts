// Rule: an operation stops no task that cannot reach its data. A service is disturbed by a command that names it, a change
// of the service, a fault of its host and the start of its own task. Only its tasks, and those that share data with them, may
// then stop.
import { DataViolation } from "./data-oracle.ts";
import { isBelow, isHostPath, placeOf, type TaskMount } from "./task-mounts.ts";

/** The effects of a disturbance are over after this time, unless it is renewed. */
const settlingMs = 15_000;

export class StopOracle {
  readonly #now: () => number;
  readonly #disturbedAt = new Map<string, number>();
  /** By service, its streams, and the places of its directories. A volume's name leads to the same data on every host. */
  readonly #data = new Map<string, Set<string>>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Without a host, the service only wants the data. */
  uses(
    service: string,
    { source, stream }: Omit<TaskMount, "isWritable">,
    hostname?: string,
  ): void {
    const data = this.#data.get(service) ?? new Set();
    this.#data.set(service, data.add(isHostPath(source) ? stream : source));
    if (hostname !== undefined && isHostPath(source)) data.add(placeOf(hostname, source));
  }

  disturb(service: string): void {
    this.#disturbedAt.set(service, this.#now());
  }

  disturbAll(): void {
    for (const service of this.#data.keys()) this.disturb(service);
  }

  /** Disturbs the services and stacks that the words name, and the users of the volumes that they name. */
  disturbNamed(words: readonly string[], services: readonly string[]): void {
    const names = words.map((word) => word.replace(/[.=]\d+$/, ""));
    for (const service of new Set([...services, ...this.#data.keys()])) {
      const isNamed = (name: string) =>
        service === name || service.startsWith(`${name}_`) || this.#data.get(service)?.has(name);
      if (names.some(isNamed)) this.disturb(service);
    }
  }

  stopped(service: string, task: string): void {
    const reached = new Set([service]);
    for (const one of reached) {
      if ((this.#disturbedAt.get(one) ?? -Infinity) > this.#now() - settlingMs) return;
      for (const other of this.#data.keys()) if (this.#shares(one, other)) reached.add(other);
    }
    throw new DataViolation("bystander", `${task} is stopped, but nothing has concerned its data`);
  }

  #shares(one: string, other: string): boolean {
    const theirs = [...(this.#data.get(other) ?? [])];
    return [...(this.#data.get(one) ?? [])].some((own) =>
      theirs.some((it) => isBelow(it, own) || isBelow(own, it)),
    );
  }
}
