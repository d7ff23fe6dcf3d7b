// Asks the real scheduler, in a dry run, whether new nodes would help or an existing one is spare.
import { judgeFitness } from "@swarmkit/spec/fitness";
import { parseMessage } from "@swarmkit/spec/records";
import { succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { createNode } from "../model/new-node.ts";
import type { Planner } from "../plan/planner.ts";
import { type GroupRecord, groupRecords } from "../records/node-groups.ts";
import { listRecords } from "../records/records.ts";
import { Census, isReady } from "./census.ts";
import { listLiveTasks } from "./drain-progress.ts";
import type { CapacityJob } from "./jobs.ts";
import { labelsOf, setAvailability, toTemplate } from "./transitions.ts";

/** Enough to schedule a task, but too short for an update to give up on it. */
const schedulingMs: Millis = 2000;

/** Returns the `names` of the job's result. */
export function* planCapacity(
  planner: Planner,
  job: CapacityJob,
): Generator<void, readonly string[]> {
  yield* planner.start();
  if (job.kind === "shrink") return (yield* isSpare(planner, job.nodeId)) ? [job.nodeId] : [];
  // Machines that are on their way, in any group, take their share first.
  for (const group of listRecords(planner.view, groupRecords).values())
    for (const { name, node } of new Census(planner.view, group).inPhase("joining"))
      if (
        !isReady(node) &&
        group.template !== "" &&
        (group.failure === "" || group.id === job.group.id)
      )
        yield* addNode(planner, group, name);
  yield* planner.run(schedulingMs);
  const waiting = new Set(job.taskIds);
  const names: string[] = [];
  while (names.length < job.countMax) {
    const name = `${job.group.name}-new-${names.length}`;
    yield* addNode(planner, job.group, name);
    yield* planner.run(schedulingMs);
    if (!planner.view.find("task", { by: "node", nodeId: name }).some(({ id }) => waiting.has(id)))
      break;
    names.push(name);
  }
  return names;
}

function* isSpare(planner: Planner, nodeId: string): Generator<void, boolean> {
  yield* planner.apply((tx) => succeed(setAvailability(tx, nodeId, "DRAIN")), "all");
  yield* planner.run();
  const { tasks } = yield* planner.describe(false, []);
  const losesTask = tasks.some(
    ({ action, global }) => action === "WAIT" || (action === "STOP" && !global),
  );
  return !losesTask && listLiveTasks(planner.view, nodeId).length === 0;
}

function* addNode(planner: Planner, group: GroupRecord, id: string): Generator<void> {
  const sample = new Census(planner.view, group)
    .withNodes("member")
    .find(({ node }) => judgeFitness(node).placement === "open");
  const template = parseMessage(
    "NodeDescription",
    sample ? toTemplate(sample.node) : group.template,
  );
  if (template === undefined) return;
  const node = createNode({ id, desiredRole: "WORKER", availability: "ACTIVE" });
  const annotations = { ...node.spec.annotations, labels: labelsOf(group, id) };
  const added = {
    ...node,
    spec: { ...node.spec, annotations },
    description: { ...template, hostname: id },
    status: { ...node.status, state: "READY" as const },
  };
  yield* planner.apply((tx) => succeed(tx.create("node", added)), "all");
}
