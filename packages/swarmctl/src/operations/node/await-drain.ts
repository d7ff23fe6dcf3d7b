// Waits until drained nodes have no tasks and their volumes have moved, and shows what the drain is waiting for.

import { listRecords, type Stored } from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { clusterOf, explainStranded, isClusterMember, listStranded } from "@swarmkit/spec/clusters";
import { keyOfSlot, listDataOn, tracksSlots } from "@swarmkit/spec/data-model";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import {
  drainRecords,
  isMoveOver,
  type MoveRecord,
  moveRecords,
  readOnlyVolumesOf,
} from "@swarmkit/spec/local-data";
import { formatShellLine } from "@swarmkit/spec/parse";
import { hasVolumeIndex, moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { readSwarm } from "../../client/load-state.ts";
import { describeWait, isOccupying } from "../../format/drain.ts";
import { adviseMoveBack, describeMove, describeOldCopies } from "../../format/local-data/moves.ts";
import { type NamesById, nodeName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { toNodeNames } from "../load-names.ts";
import { watchMoved } from "../local-data/watch-moved.ts";
import { type PollResult, poll } from "../poll.ts";
import type { ProgressLine } from "../progress-output.ts";

interface Outcome {
  readonly failure: string | undefined;
  /** The finished moves. */
  readonly moves: readonly Stored<MoveRecord>[];
  /** Printed if the drain has succeeded. */
  readonly ends: readonly string[];
  readonly nodeNames: NamesById;
}

export async function awaitDrain(
  context: CommandContext,
  nodeIds: readonly string[],
  isQuiet: boolean,
): Promise<void> {
  const options = { operation: "the drain", isQuiet };
  const outcome = await poll(context, options, () => check(context, nodeIds));
  const { failure, nodeNames } = outcome;
  const moves = outcome.moves.filter(({ record }) => record.isDrain);
  const crash = failure === undefined ? await watchMoved(context, moves, isQuiet) : undefined;
  const inform = (lines: readonly string[]): void => {
    if (!isQuiet) context.report(lines.map((text) => ({ kind: "info", text })));
  };
  for (const { key, record } of outcome.moves) {
    const isDown = key === crash?.key || (record.phase === "done" && record.error !== "");
    if (!isDown) inform([describeMove(key, record, nodeNames).text]);
    inform(describeOldCopies(record, nodeNames, isDown));
  }
  const what = "the drain is incomplete";
  if (failure === undefined) {
    if (crash === undefined)
      return inform([...outcome.ends, ...(await checkMembers(context, nodeIds))]);
    const why = `${crash.replica} has moved, but is not running: ${crash.why}`;
    throw new CliError("failed", { what, why, remedy: adviseMoveBack(crash, nodeNames) });
  }
  const failed = moves.find(({ record }) => record.error !== "");
  if (failed?.record.phase === "done")
    throw new CliError("failed", { what, why: failure, remedy: adviseMoveBack(failed, nodeNames) });
  throw new CliError("failed", {
    what,
    why: failure,
    remedy: `fix the problem and run the command again; a task that was stopped but not moved stays down until then, or until you run 'swarmctl node activate ${formatShellLine(nodeIds)}'`,
  });
}

/** Describes the cluster members that wait. Throws if their volumes were to move, because a script may remove the node next. */
async function checkMembers(
  { client }: CommandContext,
  nodeIds: readonly string[],
): Promise<readonly string[]> {
  const waiting = await readSwarm(client, (state) =>
    nodeIds
      .flatMap((id) => state.get("node", id) ?? [])
      .flatMap((node) =>
        listStranded(state, node.id).map((it) => ({ node, ...explainStranded(state, it, node) })),
      ),
  );
  const left = waiting.find((it) => it.hasData && readPolicy(moveVolumesPolicy, it.node.spec));
  if (left === undefined) return waiting.map(({ remedy, why }) => `${why}; ${remedy}`);
  throw new CliError("failed", {
    what: "the drain is incomplete",
    why: left.why,
    remedy: left.remedy,
  });
}

async function check(
  context: CommandContext,
  nodeIds: readonly string[],
): Promise<PollResult<Outcome>> {
  const { client } = context;
  const { nodes: all } = await client.call("ListNodes", {});
  const nodeNames = toNodeNames(context, all);
  const nodes = all.filter(({ id }) => nodeIds.includes(id));
  const reopened = nodes.find(({ spec }) => spec.availability !== "DRAIN");
  if (reopened) {
    const failure = `${nodeName(reopened)} is no longer drained`;
    return { result: { failure, moves: [], ends: [], nodeNames } };
  }
  // A node that is down never reports that its tasks have stopped.
  const up = nodes.filter(({ status }) => status.state !== "DOWN");
  const moving = up.filter(({ spec }) => readPolicy(moveVolumesPolicy, spec));
  // The leader updates a slot's record before it finishes the move, so this order misses no move.
  const unmoved = moving.length === 0 ? [] : await findUnmoved(context, moving, all);
  // A slot can also have data on another drained node, whose move then stands for both.
  const isDrained = (id: string): boolean =>
    all.some((it) => it.id === id && it.spec.availability === "DRAIN");
  const moves = (moving.length === 0 ? [] : await listRecords(client, moveRecords)).filter(
    ({ key, record: { sourceId } }) =>
      nodeIds.includes(sourceId) || (unmoved.includes(key) && isDrained(sourceId)),
  );
  const active = moves.filter(({ record }) => !isMoveOver(record));
  const failed = moves.filter(
    ({ record }) => record.isDrain && record.error !== "" && isMoveOver(record),
  );
  const isAccountedFor = (key: string): boolean =>
    [...active, ...failed].some((move) => move.key === key || move.record.companions.includes(key));
  const lines: ProgressLine[] = [
    ...active.map(({ key, record }) => describeMove(key, record, nodeNames)),
    ...unmoved
      .filter((key) => !isAccountedFor(key))
      .map((key) => ({ text: `${key.replace(/\.0$/, "")} waits for its volumes to be moved` })),
    ...(await describeTasks(context, up, all, {
      isAccountedFor,
      hasFailed: failed.length > 0,
      unmoved,
    })),
  ];
  if (lines.length > 0) return { lines };
  const ends = nodes.map((node) =>
    up.includes(node)
      ? `${nodeName(node)} is drained`
      : `${nodeName(node)} is down, so its tasks may still be running`,
  );
  return {
    result: {
      failure: describeFailure(failed),
      moves,
      ends,
      nodeNames,
    },
  };
}

function describeFailure([first]: readonly Stored<MoveRecord>[]): string | undefined {
  return (
    first &&
    `${first.key} ${first.record.phase === "done" ? "has moved, but is not running" : "could not be moved"}: ${first.record.error}`
  );
}

/** Returns the slots whose data is still on the nodes, and that the leader will move. */
async function findUnmoved(
  context: CommandContext,
  nodes: readonly Node[],
  all: readonly Node[],
): Promise<readonly string[]> {
  if (!hasVolumeIndex(all))
    return await readSwarm(context.client, (state) =>
      nodes.flatMap((it) => listRecordedSlots(state, it)),
    );
  const drains = await listRecords(context.client, drainRecords);
  return nodes.flatMap((node) => {
    const record = drains.find(({ key }) => key === node.id)?.record;
    return record?.movesVolumes ? record.unmoved : [nodeName(node)];
  });
}

/** An older leader does not list the slots. */
function listRecordedSlots(state: SwarmState, node: Node): readonly string[] {
  return listDataOn(state, node.id).slots.flatMap(({ serviceId, slot }) => {
    const service = state.get("service", serviceId);
    const hasTask = state.find("task", { by: "slot", serviceId, slot }).some(isWanted);
    return service && tracksSlots(state, service.spec) && hasTask ? keyOfSlot(service, slot) : [];
  });
}

async function describeTasks(
  { client }: CommandContext,
  nodes: readonly Node[],
  all: readonly Node[],
  options: {
    readonly isAccountedFor: (key: string) => boolean;
    readonly hasFailed: boolean;
    readonly unmoved: readonly string[];
  },
): Promise<readonly ProgressLine[]> {
  if (nodes.length === 0) return [];
  const listed = await client.call("ListTasks", {
    filters: { nodeIds: nodes.map(({ id }) => id) },
  });
  const remaining = listed.tasks.filter(
    (task) =>
      isOccupying(task) &&
      !isGatewayTask(task) &&
      !options.isAccountedFor(`${task.serviceAnnotations.name}.${task.slot}`),
  );
  if (remaining.length === 0) return [];
  const idPrefixes = [...new Set(remaining.map(({ serviceId }) => serviceId))];
  const own = await client.call("ListServices", { filters: { idPrefixes } });
  const hasMembers = own.services.some(isClusterMember);
  const { services } = hasMembers ? await client.call("ListServices", {}) : own;
  const clusters = new Map(services.map(({ id, spec }) => [id, clusterOf(spec)]));
  const budgetOf = (id: string): string => clusters.get(id) ?? id;
  const budgets = new Set(idPrefixes.map(budgetOf));
  const serviceIds = [...new Set([...idPrefixes, ...clusters.keys()])].filter((id) =>
    budgets.has(budgetOf(id)),
  );
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds } });
  const byBudget = Map.groupBy(tasks, ({ serviceId }) => budgetOf(serviceId));
  const downNodes = all.filter(({ status }) => status.state === "DOWN");
  return remaining.flatMap((task) => {
    const service = services.find(({ id }) => id === task.serviceId);
    const node = nodes.find(({ id }) => id === task.nodeId);
    // Global tasks and readers of local volumes keep running for the task that could not be moved.
    const stays = service?.spec.global !== undefined || readOnlyVolumesOf(task.spec).length > 0;
    if (node === undefined || (options.hasFailed && stays)) return [];
    const isMember = service !== undefined && isClusterMember(service);
    const staysBehind = isMember && !options.unmoved.includes(keyOfSlot(service, task.slot));
    const tasks = byBudget.get(budgetOf(task.serviceId)) ?? [];
    return [{ text: describeWait(task, { service, node, downNodes, tasks, staysBehind }) }];
  });
}
