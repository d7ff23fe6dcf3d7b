// While a service is waited for: its published ports that something else has on some nodes.
import type { Node, Service, WatchMessage } from "@swarmkit/proto/types";
import { describeTakenPort, findPortProblems } from "../format/taken-ports.ts";
import { ObjectTable } from "../object-table.ts";

export class PortNews {
  #nodes = new ObjectTable<Node>([]);
  /** The last words about each port. */
  readonly #said = new Map<string, string>();

  list(nodes: readonly Node[]): void {
    this.#nodes = new ObjectTable(nodes);
  }

  apply({ events }: WatchMessage): void {
    for (const { action, object } of events) this.#nodes.apply(action, object?.node);
  }

  /** A line for each port of which nothing was said, and at the end for those of which there is more to say. */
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
