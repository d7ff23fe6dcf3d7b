import type { Task } from "@swarmkit/proto/types";
import { awaitChange } from "../await-change.ts";
import type { Engines } from "../engines.ts";
import { parseLines } from "../engines.ts";
import { hasEnded, newestTask } from "./run-services.ts";

/** The result of starting a run: either its container exists, or the task failed before that. */
export interface BegunRun {
  readonly task: Task;
  /** Empty if no container was created. */
  readonly containerId: string;
}

/** Slightly more than the expected clock skew between nodes. */
const clockSkewS = 60;

/** Resolves when the task that follows `before` has started its container, has terminated or fits no node. */
export async function awaitStart(
  engines: Engines,
  serviceId: string,
  before: Task | undefined,
): Promise<BegunRun> {
  const { swarm } = engines;
  const lookFor = async (isMeant: (task: Task) => boolean): Promise<BegunRun> => {
    const task = await awaitChange(swarm, { serviceId }, async () => {
      const newest = await newestTask(swarm, serviceId);
      if (newest === undefined || newest.id === before?.id) return undefined;
      return isMeant(newest) || hasEnded(newest) || isUnschedulable(newest) ? newest : undefined;
    });
    return { task, containerId: task.status.container?.containerId ?? "" };
  };
  const begun = await lookFor(({ status }) => ["STARTING", "RUNNING"].includes(status.state));
  if (begun.task.status.state !== "STARTING") return begun;
  // With a health check, the task reports its container only once it is healthy. The engine knows it earlier.
  return await Promise.any([
    findStart(engines, begun.task).then((containerId) => ({ ...begun, containerId })),
    lookFor(({ status }) => status.state === "RUNNING"),
  ]);
}

export function isUnschedulable({ status }: Task): boolean {
  return ["NEW", "PENDING"].includes(status.state) && status.err !== "";
}

async function findStart(engines: Engines, { id, meta, nodeId }: Task): Promise<string> {
  const filters = { event: ["start"], label: [`com.docker.swarm.task.id=${id}`] };
  const since = (meta.createdAt?.seconds ?? 0) - clockSkewS;
  const query = new URLSearchParams({ since: String(since), filters: JSON.stringify(filters) });
  const { body } = await engines.open(await engines.node(nodeId), `/events?${query}`);
  let text = "";
  if (typeof body === "object") {
    for await (const chunk of body) {
      text += Buffer.from(chunk).toString();
      if (!text.includes("\n")) continue;
      const [event] = parseLines<{ readonly Actor: { readonly ID: string } }>(text);
      if (event !== undefined) return event.Actor.ID;
    }
  }
  throw new Error("the engine closed its event stream");
}
