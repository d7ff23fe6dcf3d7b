// Reports conflicts on a service's published ports while a command waits for the service.
import type { Node, Service } from "@swarmkit/proto/types";
import { describeTakenPort, findPortProblems } from "@swarmkit/spec/problems";
import type { ObjectTable } from "../../base/object-table.ts";

export class PortReporter {
  /** The last line reported for each port. */
  readonly #said = new Map<string, string>();

  /** Returns a line for each new conflict. With `isLast`, also repeats the conflicts that have changed. */
  take(service: Service | undefined, nodes: ObjectTable<Node>, isLast: boolean): readonly string[] {
    if (service === undefined) return [];
    return [...findPortProblems(service, nodes.all)].flatMap(([port, reason]) => {
      const line = describeTakenPort(reason);
      const last = this.#said.get(port);
      if (last === line || (last !== undefined && !isLast)) return [];
      this.#said.set(port, line);
      return [line];
    });
  }
}
