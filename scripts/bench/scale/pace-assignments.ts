// Real nodes start their tasks in parallel, but simulated ones share an event loop. A turn that started the tasks of all
// of them would outlast the heartbeat timeout, and the manager would rightly end their sessions.
import { setImmediate } from "node:timers/promises";
import type { DispatcherConnection } from "../../../packages/swarmd/src/shell/worker/agent/dispatcher-connection.ts";

/** About 0.3 s of CPU time. */
const changesPerTurn = 2000;

let changeCount = 0;
let nextTurn: Promise<void> | undefined;

/** Makes the connection's assignments wait until the turn of the event loop has room for them. */
export function paceAssignments(connection: DispatcherConnection): DispatcherConnection {
  const assignments = connection.assignments.bind(connection);
  connection.assignments = async function* (request, signal) {
    for await (const message of assignments(request, signal)) {
      while (changeCount >= changesPerTurn) await nextTurn;
      changeCount += message.changes.length;
      nextTurn ??= setImmediate().then(() => {
        changeCount = 0;
        nextTurn = undefined;
      });
      yield message;
    }
  };
  return connection;
}
