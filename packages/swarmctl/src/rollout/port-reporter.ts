// Reports conflicts on a service's published ports while a command waits for the service.
import type { Node, Service, WatchMessage } from "@swarmkit/proto/types";
import { ObjectTable } from "../base/object-table.ts";
import { describeTakenPort, findPortProblems } from "../format/taken-ports.ts";

export class PortReporter {
  #nodes = new ObjectTable<Node>([]);
  /** The last line reported for each port. */
  readonly #said = new Map<string, string>();

  list(nodes: readonly Node[]): void {
    this.#nodes = new ObjectTable(nodes);
  }

  apply({ events }: WatchMessage): void {
    for (const { action, object } of events) this.#nodes.apply(action, object?.node);
  }

  /** Returns a line for each new conflict. With `isLast`, also repeats the conflicts that have changed. */
  take(service: Service | undefined, isLast: boolean): readonly string[] {
    if (service === undefined) return [];
    return [...findPortProblems(service, this.#nodes.all)].flatMap(([port, reason]) => {
      const line = describeTakenPort(reason);
      const last = this.#said.get(port);
      if (last === line || (last !== undefined && !isLast)) return [];
      this.#said.set(port, line);
      return [line];
    });
  }
}
