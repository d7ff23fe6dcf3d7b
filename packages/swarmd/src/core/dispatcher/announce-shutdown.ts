// Records that a node's swarmd is stopping on purpose. Every manager derives routing and deadlines from the stored node.
import type { AnnounceShutdownResponse, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { judgeFitness, parseStopReason, withStopReport } from "@swarmkit/spec/fitness";
import { isAvailable } from "@swarmkit/spec/health";
import { reportedLabels } from "@swarmkit/spec/labels";
import { type Outcome, succeed } from "../lib/outcome.ts";
import { overlayNetworkIds } from "../model/networks/overlay-networks.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** The description that the node sends when it registers again replaces this one. */
export function announceShutdown(
  transaction: WriteTransaction,
  nodeId: string,
  statedReason = "",
): Outcome<AnnounceShutdownResponse> {
  const node = transaction.get("node", nodeId);
  if (node?.description?.engine === undefined) return succeed({ withdrawnTaskIds: [] });
  const reason = parseStopReason(statedReason);
  const labels = { ...node.description.engine.labels, [reportedLabels.shutDown]: "true" };
  const engine = { ...node.description.engine, labels };
  const description = withStopReport({ ...node.description, engine }, reason);
  transaction.update("node", { ...node, description });
  const tasks = reason === "shutdown" ? transaction.find("task", { by: "node", nodeId }) : [];
  const withdrawn = tasks.filter((task) => isBackend(task) && hasOtherBackend(transaction, task));
  return succeed({ withdrawnTaskIds: withdrawn.map(({ id }) => id) });
}

function isBackend(task: Task): boolean {
  return isWanted(task) && isAvailable(task.status) && overlayNetworkIds(task.networks).length > 0;
}

/** The endpoint index routes to a service's last backends until they stop, so their node has nothing to wait for. */
function hasOtherBackend(view: ReadView, { serviceId }: Task): boolean {
  if (serviceId === "") return false;
  return view
    .find("task", { by: "service", serviceId })
    .some((it) => isBackend(it) && judgeFitness(view.get("node", it.nodeId)).routing === "open");
}
